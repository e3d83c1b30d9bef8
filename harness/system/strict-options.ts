import { z } from "zod";
import { IN_PLAIN_ENGLISH } from "../core/plain-issues.ts";
import { meant } from "../core/unknown-name.ts";

/** An object schema that rejects unknown keys, and suggests the key that the user probably meant. */
export function strictOptions<Shape extends z.core.$ZodLooseShape>(
  shape: Shape,
): z.ZodObject<z.core.util.Writeable<Shape>, z.core.$strict> {
  return z.strictObject(shape, {
    error: (issue) =>
      issue.code === "unrecognized_keys"
        ? issue.keys.map((key) => unknownOption(key, Object.keys(shape))).join("; ")
        : undefined,
  });
}

function unknownOption(key: string, known: readonly string[]): string {
  const near = meant(key, known);
  const hint = near === null ? `Known: ${known.join(", ")}` : `Did you mean '${near}'?`;
  return `unknown option '${key}'. ${hint}`;
}

/** Checks only that the value is a function. Callers validate its result. */
export function func<F>(example: string): z.ZodType<F, F> {
  return z.custom<F>(
    (value) => typeof value === "function",
    `expected a function such as ${example}`,
  );
}

/** Accepts a value or a function that returns one. Unlike a union, it reports what is wrong with the value. */
export function valueOrFunction<Value, F>(schema: z.ZodType<Value>): z.ZodType<Value | F> {
  return z.unknown().transform((given, context) => {
    if (typeof given === "function") return given as F;
    const parsed = schema.safeParse(given, IN_PLAIN_ENGLISH);
    if (parsed.success) return parsed.data;
    for (const { message, path } of parsed.error.issues)
      context.issues.push({ code: "custom", message, path, input: given });
    return z.NEVER;
  });
}
