import { z } from "zod";
import { MOST } from "../core/plans/limits.ts";
import type { Duration } from "../core/time/duration.ts";
import { amountIn, type Unit } from "../core/values/units.ts";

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

export function number(min: number, max: number): Kind<number, number> {
  const schema = numberSchema.pipe(z.number().min(min).max(max));
  return { expected: `a number ${range(min, max)}`, schema };
}

export function positive(max = NO_MAXIMUM): Kind<number, number> {
  const schema = numberSchema.pipe(z.number().positive().max(max));
  return {
    expected: `a number above 0${max === NO_MAXIMUM ? "" : ` and up to ${max}`}`,
    schema,
  };
}

/** How an error describes each unit: a bare number, and one with a suffix. */
const UNIT_TEXTS = {
  seconds: ["number of seconds", "a time such as 30s or 10m"],
  milliseconds: ["number of milliseconds", "a time such as 10ms or 1s"],
  bytes: ["number of bytes", "a size such as 1kB or 4MiB"],
  percent: ["percentage", "the same with its sign, such as 5%"],
  fraction: ["fraction", "a percentage such as 90%"],
} as const satisfies Record<Unit, unknown>;

type Amount<Of extends Unit> = Of extends "seconds" | "milliseconds"
  ? Duration
  : number | `${number}${Of extends "bytes" ? SizeSuffix | Lowercase<SizeSuffix> : "%"}`;
type SizeSuffix = "B" | "kB" | "KB" | "MB" | "KiB" | "MiB";

/** A number in this unit, or a text with a unit of its own, which is converted. */
export function inUnit<Of extends Unit>(
  unit: Of,
  { expected, schema }: Kind<number, number>,
): Kind<Amount<Of>, number> {
  const [noun, example] = UNIT_TEXTS[unit];
  return {
    expected: `${expected.replace("number", noun)}, or ${example}`,
    schema: z.preprocess((given) => amountIn(unit, given) ?? given, schema),
  };
}

/** @param min Default: any time above 0. */
export function seconds(min?: number, max: number = MOST.timeLimitS): Kind<Duration, number> {
  return inUnit("seconds", min === undefined ? positive(max) : number(min, max));
}

function range(min: number, max: number): string {
  if (max >= NO_MAXIMUM) return `of at least ${min}`;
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
