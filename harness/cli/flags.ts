import type { Argv } from "yargs";
import { defaultTextOf, flagOf, GROUPS, type Option, type Table } from "../options/option.ts";

/** Declares the options of a table as flags, under their headings. `flagsOf` checks the values and adds the defaults. */
export function declareFlags(yargs: Argv, table: Table): Argv {
  const options = Object.entries(table);
  for (const [name, option] of options) {
    const { formerly, help, isPositional, isRepeatable, isRequired, short, type } = option;
    const defaultDescription = defaultTextOf(option);
    const notes = [isRepeatable && "repeatable", formerly && `also --${flagOf(formerly)}`].filter(
      Boolean,
    );
    const describe = notes.length === 0 ? help : `${help} (${notes.join("; ")})`;
    const shown = {
      describe,
      ...(defaultDescription && { defaultDescription }),
      ...(type && { type }),
    };
    if (isPositional) {
      yargs.positional(name, shown);
      continue;
    }
    const flag = { ...shown, requiresArg: type !== "boolean", demandOption: isRequired ?? false };
    yargs.option(flagOf(name, option), { ...flag, ...(short && { alias: short }) });
    // Not an alias of yargs, so that an error can name the flag that the user typed.
    if (formerly) yargs.option(flagOf(formerly), { ...flag, hidden: true });
  }
  for (const title of GROUPS) {
    const flags = options.flatMap(([name, it]) => (it.group === title ? flagOf(name, it) : []));
    if (flags.length > 0) yargs.group(flags, `${title}:`);
  }
  return yargs;
}

/** Declares only the common flags of a table, for a short help. `changes` has a shorter text for those that need one. */
export function declareCommonFlags<T extends Table>(
  yargs: Argv,
  table: T,
  changes: { readonly [Name in keyof T]?: Partial<Pick<Option, "help" | "defaultText">> },
): Argv {
  const common = Object.entries(changes).map(([name, change]) => {
    const { formerly: _name, group: _heading, ...option } = table[name] as Option;
    return [name, { ...option, ...change }];
  });
  return declareFlags(yargs, Object.fromEntries(common)).option("help-all", {
    describe: "show all flags, and more examples",
  });
}
