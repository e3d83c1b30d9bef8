import { SYSTEMS } from "../../../systems-under-test/registry.ts";
import { initProject } from "../../setup/init/init-project.ts";
import type { Command } from "../command.ts";
import { print, printStatus } from "../output.ts";

export const initCommand: Command = {
  builder: (yargs) =>
    yargs.example(
      "$0 init",
      "write a configuration for the Go, Cargo, Maven, Gradle, npm or Compose project in this folder",
    ),
  handler: () => print(initProject(SYSTEMS, (text) => printStatus(`Warning: ${text}`))),
};
