import { existsSync } from "node:fs";
import { UsageError } from "../../core/errors.ts";
import { writeWhole } from "../../history/files.ts";
import { shellWord } from "../../run/plan/run-arguments.ts";
import { CONFIG_FILE } from "../../system/load-config.ts";
import type { Command } from "../command.ts";
import { configurationFor } from "../init/configuration.ts";
import { type DetectedProject, detectProject } from "../init/detect-project.ts";
import { print, say } from "../output.ts";

export const initCommand: Command = {
  builder: (yargs) =>
    yargs.example(
      "$0 init",
      "write a configuration for the Compose project, package or program in this folder",
    ),
  handler: () => {
    const found = detectProject(".", { env: process.env, warn: (text) => say(`Warning: ${text}`) });
    if (found.kind === "maelstrom") {
      print(
        `${found.file} uses the Maelstrom protocol and needs no configuration. Run:\n    npx faultline run --bin ./${shellWord(found.file)} -w broadcast\n`,
      );
      return;
    }
    if (existsSync(CONFIG_FILE))
      throw new UsageError(`${CONFIG_FILE} already exists`, {
        hint: "Add your system to it by hand. See docs/test-your-own-service.md.",
      });
    const { system, text } = configurationFor(found);
    writeWhole(CONFIG_FILE, text);
    print(
      `${CONFIG_FILE}: ${NEXT_STEPS[found.kind]}\n    npx faultline run ${system} -w sessions\n`,
    );
  },
};

const NEXT_STEPS: Readonly<Record<Exclude<DetectedProject["kind"], "maelstrom">, string>> = {
  project: "created for your Compose services. Adapt `client` to their API, start them, and run:",
  program: "created for your program. Adapt `client` to its API, and run:",
  nothing: "created with a buggy example, because no program was found. To see it fail, run:",
};
