import { SYSTEMS } from "../../../systems-under-test/registry.ts";
import { asJson } from "../../core/text/as-json.ts";
import { examine } from "../../setup/doctor/examine.ts";
import { asText } from "../../setup/doctor/finding.ts";
import type { Command } from "../command.ts";
import { listenForInterrupts } from "../interrupts.ts";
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
        alias: "version",
        describe:
          "a version of the named server, or a prefix such as 3.5, instead of its default (repeatable)",
        type: "string",
        requiresArg: true,
      })
      .option("config", {
        describe: "the file that defines your own systems (default: faultline.config.ts)",
        type: "string",
        requiresArg: true,
      })
      .option("json", { type: "boolean", default: false, describe: "print JSON on stdout" })
      .example("$0 doctor --fix", "prepare for third-party servers and --on docker")
      .example("$0 doctor raft-kv redis --fix", "install only what these two systems need")
      .example(
        "$0 doctor etcd --fix --server-version 3.5.0",
        "install a version for --set version",
      ),
  handler: async (argv) => {
    const { signal, stop } = listenForInterrupts(printStatus, "Stopping.");
    const request = {
      config: argv.config === undefined ? undefined : String(argv.config),
      signal,
      names: (argv.systems as readonly string[]).map(String),
      versions: [argv.serverVersion ?? []].flat().map(String),
      out: String(argv.out),
      fix: argv.fix === true,
      onProgress: printStatus,
    };
    try {
      const findings = await examine(request, SYSTEMS);
      signal.throwIfAborted();
      print(argv.json ? asJson(findings) : asText(findings));
      process.exitCode = findings.some(({ state }) => state === "missing") ? 255 : 0;
    } catch (thrown) {
      if (!signal.aborted) throw thrown;
      process.exitCode = 130;
    } finally {
      stop();
    }
  },
};
