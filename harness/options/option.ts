import type { Kind } from "./kinds.ts";
import { BOOLEAN } from "./kinds.ts";

/** The headings of `--help`, in order. */
export const GROUPS = [
  "Search",
  "System",
  "Kubernetes",
  "Workload",
  "Faults",
  "Network",
  "Checking",
  "Input",
  "Transactions",
  "Shrinking",
  "Debugging",
  "Output",
  "Measuring bug detection",
] as const;

interface Details<Value> {
  readonly default?: Value;
  /** The default in words, if it is not one value. */
  readonly defaultText?: string;
  /** The default for a `--bin` program, if Maelstrom's differs. */
  readonly withBin?: Value;
  /** The name of the flag. Default: the option's name with hyphens. */
  readonly flag?: string;
  /** A one-letter flag. */
  readonly short?: string;
  /** The name in earlier releases, which still works as a flag and as an option. */
  readonly formerly?: string;
  /** Whether the command line has the value without a flag. The command's usage says where. */
  readonly isPositional?: boolean;
  readonly isRequired?: boolean;
}

/** One entry of a table of options. The flag, its help, the API's option and the suite key all follow from it. */
export interface Option<Input = unknown, Value = unknown>
  extends Kind<Input, Value>,
    Details<Value> {
  /** What the option means, in lowercase and without its default. */
  readonly help: string;
  readonly group?: (typeof GROUPS)[number];
}

export type Table = Readonly<Record<string, Option>>;

/** The options as a user writes them in code. */
export type InputOf<T extends Table> = { readonly [Name in keyof T]?: T[Name]["input"] };

/** The validated options, with their defaults. */
export type ValuesOf<T extends Table> = {
  readonly [Name in keyof T]: T[Name] extends Option<unknown, infer Value> ? Value : never;
};

export function option<Input, Value>(
  kind: Kind<Input, Value>,
  help: string,
  details: Details<NoInfer<Value>> & ({ default: unknown } | { isRequired: true }),
): Option<Input, Value>;
export function option<Input, Value>(
  kind: Kind<Input, Value>,
  help: string,
  details?: Details<NoInfer<Value>>,
): Option<Input, Value | undefined>;
export function option(kind: Kind<unknown, unknown>, help: string, details = {}): Option {
  return { ...kind, help, ...details };
}

/** An option that is on or off. Default: off. */
export function toggle(help: string, details: Details<boolean> = {}): Option<boolean, boolean> {
  return { ...BOOLEAN, help, default: false, ...details };
}

/** Puts the options under a heading of `--help`. */
export function inGroup<T extends Table>(group: (typeof GROUPS)[number], table: T): T {
  return mapOptions(table, (it) => ({ ...it, group })) as T;
}

export function mapOptions<Result>(
  table: Table,
  change: (option: Option, name: string) => Result,
): Record<string, Result> {
  return Object.fromEntries(Object.entries(table).map(([name, it]) => [name, change(it, name)]));
}

/** The name of an option's flag, without the leading hyphens. */
export function flagOf(name: string, { flag = name }: Pick<Option, "flag"> = {}): string {
  return flag.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

/** The default as the help shows it. Undefined if the option is off or empty by default. */
export function defaultTextOf({
  default: value,
  defaultText,
  withBin,
}: Option): string | undefined {
  if (defaultText !== undefined || (!value && value !== 0) || typeof value === "object")
    return defaultText;
  return withBin === undefined ? String(value) : `${value}; ${withBin} with --bin`;
}
