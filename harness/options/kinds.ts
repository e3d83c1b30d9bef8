import { z } from "zod";

/** The values that an option accepts, from the command line and from code. */
export interface Kind<Input, Value> {
  /** Completes "the value must be". The message of a custom issue of the schema replaces that sentence. */
  readonly expected: string;
  readonly schema: z.ZodType<Value>;
  /** How the command line is read. Default: as a number if it looks like one. */
  readonly type?: "boolean" | "string";
  /** Whether the flag can be given several times. The schema then gets a list. */
  readonly isRepeatable?: boolean;
  /** Never set. It carries the type that the API accepts. */
  readonly input?: Input;
}

const NO_MAXIMUM = Number.MAX_SAFE_INTEGER;

const textSchema = z.union([z.string(), z.number()]).transform(String);
const numberSchema = z.union([z.number(), z.string().regex(/\S/)]).transform(Number);

export const BOOLEAN: Kind<boolean, boolean> = {
  expected: "true or false",
  schema: z.boolean(),
  type: "boolean",
};

export const ANY_NUMBER: Kind<number, number> = {
  expected: "a number",
  schema: numberSchema.pipe(z.number()),
};

export function text<Input = string>(
  expected: string,
  pattern = /./,
): Kind<NoInfer<Input>, string> {
  return { expected, schema: textSchema.pipe(z.string().regex(pattern)), type: "string" };
}

export function oneOf<const Name extends string>(names: readonly Name[]): Kind<Name, Name> {
  const expected = names.length === 1 ? `${names}` : `one of ${names.join(", ")}`;
  return { expected, schema: z.enum(names) };
}

export function integer(min: number, max = NO_MAXIMUM): Kind<number, number> {
  const schema = numberSchema.pipe(z.number().int().min(min).max(max));
  return { expected: `a whole number ${range(min, max)}`, schema };
}

export function number(min: number, max: number, noun = "a number"): Kind<number, number> {
  const schema = numberSchema.pipe(z.number().min(min).max(max));
  return { expected: `${noun} ${range(min, max)}`, schema };
}

export function positive(max = NO_MAXIMUM, noun = "a number"): Kind<number, number> {
  const schema = numberSchema.pipe(z.number().positive().max(max));
  return {
    expected: `${noun} above 0${max === NO_MAXIMUM ? "" : ` and up to ${max}`}`,
    schema,
  };
}

function range(min: number, max: number): string {
  if (max === NO_MAXIMUM) return `of at least ${min}`;
  return `from ${min} to ${max}`;
}

export function listOf<Input, Value>({
  input: _,
  ...kind
}: Kind<Input, Value>): Kind<Input | readonly Input[], readonly Value[]> {
  return { ...kind, schema: z.array(kind.schema), isRepeatable: true };
}

/** Names with commas between them. A list, or a repeated flag, is joined. */
export function commaSeparated<Input = string>(example: string): Kind<NoInfer<Input>, string> {
  const schema = z.array(textSchema).transform((texts) => texts.join());
  return { expected: `a list such as ${example}`, schema, type: "string", isRepeatable: true };
}

/** An object in code, and `key=value` on the command line. A comma that is not followed by `key=` is part of the value. */
export function pairs<Input, Value>(
  expected: string,
  schema: z.ZodType<Value, Record<string, string>>,
): Kind<Input, Value> {
  const pair = z
    .string()
    .regex(/^[^=]+=/)
    .transform((it) => it.split(/=(.*)/s));
  const written = textSchema
    .transform((it) => it.split(/,(?=[a-z][a-z0-9-]*=)/))
    .pipe(z.array(pair));
  const object = z.record(z.string(), z.coerce.string()).transform(Object.entries<string>);
  const merged = z
    .array(z.union([written, object]))
    .transform((all): Record<string, string> => Object.fromEntries(all.flat()));
  return { expected, schema: merged.pipe(schema), isRepeatable: true };
}
