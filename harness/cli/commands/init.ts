import { existsSync } from "node:fs";
import { UsageError } from "../../core/errors.ts";
import { writeWhole } from "../../history/files.ts";
import { shellWord } from "../../run/plan/run-arguments.ts";
import { configurationFor, MARK } from "../../setup/init/configuration.ts";
import { type DetectedProject, detectProject } from "../../setup/init/detect-project.ts";
import { CONFIG_FILE } from "../../system/load-config.ts";
import type { Command } from "../command.ts";
import { print, printStatus } from "../output.ts";

export const initCommand: Command = {
  builder: (yargs) =>
    yargs.example(
      "$0 init",
      "write a configuration for the Compose project, package or program in this folder",
    ),
  handler: () => {
    const found = detectProject(".", {
      env: process.env,
      warn: (text) => printStatus(`Warning: ${text}`),
    });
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
    const commands =
      found.kind === "project"
        ? ["docker compose up -d", `npx faultline run ${system}`]
        : [`npx faultline run ${system} -w sessions`];
    print(`${CONFIG_FILE}: ${nextSteps(found)}\n${commands.map((it) => `    ${it}\n`).join("")}`);
  },
};

function nextSteps(found: Exclude<DetectedProject, { readonly kind: "maelstrom" }>): string {
  if (found.kind === "nothing")
    return "created with a buggy example, because no program was found. To see it fail, run:";
  if (found.kind === "program")
    return `created for your program. Adapt the client under "${MARK}" to its API, and run:`;
  const roles = found.roles.map(
    ({ client, count, name }) =>
      `${name}${count > 1 ? ` (${count} nodes)` : ""}${client ? " with a client" : ""}`,
  );
  return [
    `created with these roles: ${roles.join(", ")}.`,
    `Write your own requests under "${MARK}". Until then, a run shows only whether the services recover from faults.`,
    "To run it:",
  ].join("\n");
}
