import { inspect } from "node:util";
import { UsageError } from "../core/errors.ts";
import { unknownName } from "../core/unknown-name.ts";
import { flagOf, mapOptions, type Option, type Table, type ValuesOf } from "./option.ts";

export type Given = Readonly<Record<string, unknown>>;

/** Validates the values of a table's options, and fills in the defaults. */
export type Parse = <T extends Table>(table: T, given: Given, defaults?: Given) => ValuesOf<T>;

/** Reads what yargs has parsed. The result throws a UsageError that names each bad flag, its value and what it must be. */
export function flagsOf(command: string): Parse {
  const hint = `Run faultline ${command} --help-all to see all flags.`;
  return (table, given, defaults) =>
    parse(table, given, defaults, hint, (name, { flag = name }) => [flag, `--${flagOf(flag)}`]);
}

/** Like {@link flagsOf}, for an object that the user wrote. It also rejects unknown options. */
export const parseOptions: Parse = (table, given, defaults) => {
  assertKnown(table, given);
  return parse(table, given, defaults, "docs/options.md lists all options.", (it) => [it, it]);
};

/** @throws UsageError for an option that the table lacks, or that is given under both of its names. */
export function assertKnown(table: Table, given: Given): void {
  const known = Object.keys(table);
  for (const [name, value] of Object.entries(given)) {
    if (value === undefined || known.includes(name)) continue;
    const current = known.find((it) => table[it]?.formerly === name);
    if (current !== undefined && given[current] === undefined) continue;
    if (current !== undefined)
      throw new UsageError(`${current} and its earlier name ${name} are both set`, {
        hint: `Remove ${name}.`,
      });
    const ofFlag = known.find((it) => table[it]?.flag === name || flagOf(it) === name);
    if (ofFlag === undefined) throw unknownName("option", name, known);
    throw new UsageError(`Unknown option '${name}'`, { hint: `Use ${ofFlag}.` });
  }
}

/** @param spell gives the key under which an option is given, and its name in messages. */
function parse<T extends Table>(
  table: T,
  given: Given,
  defaults: Given = {},
  hint: string,
  spell: (name: string, option: Pick<Option, "flag">) => readonly [key: string, label: string],
): ValuesOf<T> {
  const problems: string[] = [];
  const values = mapOptions(table, (option, name) => {
    const { expected, formerly, isRepeatable, schema } = option;
    const names = [spell(name, option), ...(formerly ? [spell(formerly, {})] : [])];
    const used = names.filter(([key]) => given[key] !== undefined);
    if (used.length === 0) return defaults[name] ?? option.default;
    const all = used.flatMap(([key]) => given[key]);
    const isRepeated = !isRepeatable && new Set(all).size > 1;
    const { data, error } = schema.safeParse(isRepeatable ? all : all[0]);
    const own = error?.issues.find(({ code }) => code === "custom")?.message;
    const subject = used.map(([key, label]) => `${label} ${shown(given[key])}`).join(" and ");
    if (isRepeated) problems.push(`${subject}: give only one value`);
    else if (error) problems.push(`${subject}: ${own ?? `the value must be ${expected}`}`);
    return data;
  });
  if (problems.length > 0) throw new UsageError(problems.join("\n"), { hint });
  return values as ValuesOf<T>;
}

function shown(value: unknown): string {
  return typeof value === "string" ? JSON.stringify(value) : inspect(value, { compact: true });
}
