import { existsSync } from "node:fs";
import { UsageError } from "../../core/errors.ts";
import { writeWhole } from "../../history/files.ts";
import { shellWord } from "../../run/plan/run-arguments.ts";
import { CONFIG_FILE } from "../../system/load-config.ts";
import type { Command } from "../command.ts";
import { configurationFor } from "../init/configuration.ts";
import { lookAround, type Surroundings } from "../init/look-around.ts";
import { print, say } from "../output.ts";

export const initCommand: Command = {
  builder: (yargs) =>
    yargs.example("$0 init", "in the folder of a Compose project, a package or a program"),
  handler: () => {
    const found = lookAround(".", { env: process.env, warn: (text) => say(`Warning: ${text}`) });
    if (found.kind === "maelstrom") {
      print(
        `${found.file} speaks Maelstrom's protocol, and needs no configuration:\n    npx faultline run --bin ./${shellWord(found.file)} -w broadcast\n`,
      );
      return;
    }
    if (existsSync(CONFIG_FILE))
      throw new UsageError(`${CONFIG_FILE} is there already`, {
        hint: "docs/test-your-own-service.md says what a system needs; put yours in by hand.",
      });
    const { system, text } = configurationFor(found);
    writeWhole(CONFIG_FILE, text);
    print(`${CONFIG_FILE}: ${SEEN[found.kind]}\n    npx faultline run ${system} -w sessions\n`);
  },
};

const SEEN: Readonly<Record<Exclude<Surroundings["kind"], "maelstrom">, string>> = {
  project:
    "the services of your Compose project. Is `client` what they understand? Then, when they are up:",
  program: "your program, as it is started. Is `client` what it understands? Then:",
  nothing: "an example with a mistake, as there is no program here yet. See it fail:",
};
