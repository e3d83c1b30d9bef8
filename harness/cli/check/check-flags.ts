import { z } from "zod";
import { UsageError } from "../../core/errors.ts";
import { IN_PLAIN_ENGLISH } from "../../core/plain-issues.ts";
import { MOST } from "../../core/plans/limits.ts";
import type { Json } from "../../core/values/json.ts";
import { FORMATS } from "../../history/formats/index.ts";
import { jsonIn } from "../../history/reading/json-entry.ts";
import { KEY_PLACES } from "../../history/reading/keys.ts";
import type { HistoryOptions } from "../../run/check/check-options.ts";

export const FORMAT_NAMES: readonly string[] = FORMATS.map(({ name }) => name);

/** A repeatable flag of the form `NAME=VALUE`. Only the name `listed` may occur twice: its values are joined with commas. */
function mapping(example: string, listed?: string) {
  return z.unknown().transform((given, context) => {
    const found = new Map<string, string>();
    for (const text of [given].flat()) {
      const [, name, value] = /^([^=]+)=(.+)$/.exec(String(text)) ?? [];
      const earlier = found.get(name ?? "") ?? value;
      if (name === undefined || value === undefined)
        context.addIssue(`expected two names joined by =, such as ${example}`);
      else if (earlier === value) found.set(name, value);
      else if (name === listed) found.set(name, `${earlier},${value}`);
      else context.addIssue(`${name} is mapped to both ${earlier} and ${value}`);
    }
    return Object.fromEntries(found);
  });
}

const checkFlagsSchema = z.object({
  history: z.string(),
  checker: z.string().optional(),
  claims: z.string().optional(),
  consistencyModels: z.string().optional(),
  wfrKeys: z.boolean(),
  sequentialKeys: z.boolean(),
  linearizableKeys: z.boolean(),
  allowNegativeBalances: z.boolean().optional(),
  totalAmount: z.coerce.number().optional(),
  field: mapping("key=register", "ignore").optional(),
  op: mapping("increment=add").optional(),
  model: z.string().optional(),
  initial: z.coerce.string().optional(),
  format: z.enum(FORMAT_NAMES).optional(),
  nilReads: z.enum(["unknown", "value"]).optional(),
  keyIn: z.enum(KEY_PLACES).optional(),
  checkerTimeout: z.coerce.number().positive().max(MOST.timeLimitS).optional(),
  json: z.boolean(),
});
export type CheckFlags = z.infer<typeof checkFlagsSchema>;

/** @throws UsageError naming each bad flag, its value and what was expected. */
export function parseCheckFlags(argv: Readonly<Record<string, unknown>>): CheckFlags {
  const parsed = checkFlagsSchema.safeParse(argv, IN_PLAIN_ENGLISH);
  if (parsed.success) return parsed.data;
  const problems = parsed.error.issues.map(({ path: [name], message }) => {
    const flag = String(name).replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
    return `--${flag} ${JSON.stringify(argv[String(name)])}: ${message}`;
  });
  throw new UsageError(problems.join("\n"), { hint: "faultline check --help lists all flags." });
}

/** The flags as the options of the API's `check`. */
export function optionsIn(flags: CheckFlags): HistoryOptions {
  const { checker, claims, consistencyModels, field, initial, op, ...same } = flags;
  return {
    ...same,
    checkers: checker === undefined ? undefined : [checker],
    claims: claims?.split(","),
    consistencyModels: consistencyModels?.split(","),
    fields: field,
    ops: op,
    loadRegistry: async () => (await import("../../../systems-under-test/registry.ts")).SYSTEMS,
    initial: initial === undefined ? undefined : parseInitial(initial),
  };
}

function parseInitial(text: string): Json {
  const value = jsonIn(text);
  if (!(value instanceof SyntaxError)) return value;
  throw new UsageError(`--initial ${text}: ${value.message}`, {
    cause: value,
    hint: 'Give a JSON value, such as 0, null or "\\"text\\"".',
  });
}
