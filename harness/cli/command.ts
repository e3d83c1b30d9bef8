import type { ArgumentsCamelCase, Argv, CommandModule } from "yargs";

/** A command's flags and implementation. */
export interface Command {
  builder(yargs: Argv): Argv;
  handler(argv: ArgumentsCamelCase): void | Promise<void>;
}

/** Declares a command by name and description. Its implementation is loaded only when it is used. */
export function command(
  name: string,
  describe: string,
  load: () => Promise<Command>,
  aliases: readonly string[] = [],
): CommandModule {
  return {
    command: name,
    aliases,
    describe,
    builder: async (yargs: Argv) => (await load()).builder(yargs),
    handler: async (argv) => (await load()).handler(argv),
  };
}
