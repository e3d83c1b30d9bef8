import type { ArgumentsCamelCase, Argv, CommandModule } from "yargs";

/** A command's flags and implementation. */
export interface Command {
  builder(yargs: Argv): Argv;
  /** Replaces `builder` for `--help`, if all flags would not fit a screen. */
  shortHelp?(yargs: Argv): Argv;
  handler(argv: ArgumentsCamelCase): void | Promise<void>;
}

/**
 * Declares a command by name and description. Its implementation is loaded only when it is used.
 * @returns a function of whether the user asked for `--help`, and not for `--help-all`.
 */
export function command(
  name: string,
  describe: string,
  load: () => Promise<Command>,
  aliases: readonly string[] = [],
): (wantsShortHelp: boolean) => CommandModule {
  return (wantsShortHelp) => ({
    command: name,
    aliases,
    describe,
    builder: async (yargs: Argv) => {
      const { builder, shortHelp = builder } = await load();
      return wantsShortHelp ? shortHelp(yargs) : builder(yargs);
    },
    handler: async (argv) => (await load()).handler(argv),
  });
}
