import { SYSTEMS } from "../../../systems-under-test/registry.ts";
import { UsageError } from "../../core/errors.ts";
import { asJson } from "../../core/text/as-json.ts";
import { examine } from "../../setup/doctor/examine.ts";
import { asSummary, asText } from "../../setup/doctor/finding.ts";
import { trySystem } from "../../setup/doctor/try/try-system.ts";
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
      .option("try", {
        describe:
          "start the named system, call each client method, probe and admin operation, and restart a node",
        type: "boolean",
        default: false,
      })
      .option("on", {
        describe:
          "where --try starts the nodes (default: local, or docker for a system without a command)",
        choices: ["local", "docker"],
        requiresArg: true,
      })
      .option("all", {
        type: "boolean",
        default: false,
        describe: "also print the checks that passed",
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
      .example("$0 doctor my-db --try --on docker", "check your own definition before a hunt")
      .example("$0 doctor --fix", "prepare for third-party servers and --on docker")
      .example("$0 doctor raft-kv redis --fix", "install only what these two systems need")
      .example(
        "$0 doctor etcd --fix --server-version 3.5.0",
        "install a version for --set version",
      ),
  handler: async (argv) => {
    if (argv.on !== undefined && !argv.try)
      throw new UsageError(`--on ${argv.on} applies only to --try`, {
        hint: "Add --try, or remove the flag.",
      });
    const { signal, stop } = listenForInterrupts(printStatus, "Stopping.");
    const request = {
      config: argv.config === undefined ? undefined : String(argv.config),
      signal,
      on: argv.on === undefined ? undefined : String(argv.on),
      names: (argv.systems as readonly string[]).map(String),
      versions: [argv.serverVersion ?? []].flat().map(String),
      out: String(argv.out),
      fix: argv.fix === true,
      onProgress: printStatus,
    };
    try {
      const machine = argv.try && !argv.fix && !argv.all ? [] : await examine(request, SYSTEMS);
      const findings = [...machine, ...(argv.try ? await trySystem(request, SYSTEMS) : [])];
      signal.throwIfAborted();
      if (argv.json) print(asJson(findings));
      else if (argv.try) print(asText(findings, "FAILED"));
      else print(argv.all ? asText(findings) : asSummary(findings));
      process.exitCode = findings.some(({ state }) => state === "missing") ? 255 : 0;
    } catch (thrown) {
      if (!signal.aborted) throw thrown;
      process.exitCode = 130;
    } finally {
      stop();
    }
  },
};
