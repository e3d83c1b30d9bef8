import { SYSTEMS } from "../../../systems-under-test/registry.ts";
import { asJson } from "../../core/text/as-json.ts";
import { examine } from "../../setup/doctor/examine.ts";
import { asText } from "../../setup/doctor/finding.ts";
import type { Command } from "../command.ts";
import { print, printStatus } from "../output.ts";

export const doctorCommand: Command = {
  builder: (yargs) =>
    yargs
      .positional("systems", {
        describe: "the systems that you want to run (default: all)",
        type: "string",
        array: true,
        default: [],
      })
      .option("out", {
        describe: "folder that runs will be written to",
        default: "results",
        requiresArg: true,
      })
      .option("fix", {
        describe:
          "install the third-party servers and the client libraries of those that you name, and build the images that --on docker needs",
        type: "boolean",
        default: false,
      })
      .option("server-version", {
        describe: "a conda-forge version of the named server, instead of its default (repeatable)",
        type: "string",
        requiresArg: true,
      })
      .option("json", { type: "boolean", default: false, describe: "print JSON on stdout" })
      .example("$0 doctor --fix", "prepare for third-party servers and --on docker")
      .example("$0 doctor raft-kv redis --fix", "install only what these two systems need"),
  handler: async (argv) => {
    const request = {
      names: (argv.systems as readonly string[]).map(String),
      versions: [argv.serverVersion ?? []].flat().map(String),
      out: String(argv.out),
      fix: argv.fix === true,
      onProgress: printStatus,
    };
    const findings = await examine(request, SYSTEMS);
    print(argv.json ? asJson(findings) : asText(findings));
    process.exitCode = findings.some(({ state }) => state === "missing") ? 255 : 0;
  },
};
