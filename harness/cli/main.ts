#!/usr/bin/env node
import yargs, { type Argv } from "yargs";
import { hideBin } from "yargs/helpers";
import { FaultlineError, UsageError } from "../core/errors.ts";
import { packageVersion } from "../node/compiled-entry.ts";
import { handleClientError } from "../run/client-errors.ts";
import { command } from "./command.ts";
import { exitNow, exitSoon, forbidEarlyExit } from "./early-exit.ts";
import { outputWritten, print, printStatus, watchOutput } from "./output.ts";
import { wantsOwnVersion } from "./own-version.ts";
import { explainSpacedFaults, explainUnknownFlags } from "./unknown-flags.ts";

/** Commands are loaded on demand, so that `--help` and `list` start quickly. */
const COMMANDS = [
  command(
    "run [system]",
    "Start a cluster, inject faults while clients run a workload, and check the history",
    async () => (await import("./commands/run.ts")).runCommand,
    // Maelstrom's name for this command.
    ["test"],
  ),
  command(
    "challenge <name>",
    "Run and grade a Gossip Glomers challenge",
    async () => (await import("./commands/challenge.ts")).challengeCommand,
  ),
  command(
    "hunt [system]",
    "Search for violations with varied workloads and faults, on real nodes or in the simulator",
    async () => (await import("./commands/hunt.ts")).huntCommand,
  ),
  command(
    "replay <run>",
    "Repeat a recorded run, compare the result, and optionally shrink it",
    async () => (await import("./commands/replay.ts")).replayCommand,
  ),
  command(
    "compare [systems..]",
    "Simulate the built-in replicated systems with the same requests and faults, and print a table",
    async () => (await import("./commands/compare.ts")).compareCommand,
  ),
  command(
    "init",
    "Detect the project in this folder and write a faultline.config.ts for it",
    async () => (await import("./commands/init.ts")).initCommand,
  ),
  command(
    "check <history>",
    "Check a recorded history, from a run folder or a history file",
    async () => (await import("./commands/check.ts")).checkCommand,
  ),
  command(
    "bundle <run>",
    "Write a run as one archive for a bug report, without secrets",
    async () => (await import("./commands/bundle.ts")).bundleCommand,
  ),
  command(
    "serve [results]",
    "Browse and compare runs in a web browser, including runs in progress",
    async () => (await import("./commands/serve.ts")).serveCommand,
  ),
  command(
    "index [results]",
    "Write an HTML index of all runs in a results folder, for CI artifacts",
    async () => (await import("./commands/index.ts")).indexCommand,
  ),
  command(
    "list [kind]",
    "List systems, workloads, faults and other names that commands accept",
    async () => (await import("./commands/list.ts")).listCommand,
  ),
  command(
    "doctor [systems..]",
    "Check that this machine has everything that runs need",
    async () => (await import("./commands/doctor.ts")).doctorCommand,
  ),
  command(
    "heal",
    "Remove the containers, networks and volumes that crashed runs left behind",
    async () => (await import("./commands/heal.ts")).healCommand,
  ),
  command(
    "suite",
    "Run a matrix of tests within a time budget, and track the results across suite runs",
    async () => (await import("./commands/suite.ts")).suiteCommand,
  ),
  command(
    "bisect <suite> <job>",
    "Find the commit at which a job of a suite started to fail",
    async () => (await import("./commands/bisect.ts")).bisectCommand,
  ),
  command(
    "diff <left> <right>",
    "Compare two runs: verdicts, plans, operations and faults",
    async () => (await import("./commands/diff.ts")).diffCommand,
  ),
];

watchOutput();
// Node.js would exit with 1, which is the exit code for INVALID.
for (const event of ["uncaughtException", "unhandledRejection"])
  process.on(event, (thrown) => handleClientError(thrown) || exitNow(reportFailure(thrown)));
const allowExit = forbidEarlyExit();

try {
  await main(hideBin(process.argv));
} catch (thrown) {
  process.exitCode = reportFailure(explainSpacedFaults(thrown, process.argv));
}
try {
  await outputWritten();
} catch (thrown) {
  const code = reportFailure(thrown);
  if (process.exitCode !== 1) process.exitCode = code;
}
allowExit();
await exitSoon();

async function main(given: readonly string[]): Promise<void> {
  // The arguments after `--` belong to the user's program.
  const own = given.includes("--") ? given.slice(0, given.indexOf("--")) : given;
  const wantsHelp = own.some((it) => ["--help", "--help-all"].includes(it));
  if (wantsOwnVersion(own) && !wantsHelp) return print(`${packageVersion()}\n`);
  const wantsShortHelp = own.includes("--help") && !own.includes("--help-all");
  const args = given.map((it, at) => (own[at] === "--help-all" ? "--help" : it));
  const cli: Argv = yargs(args)
    .scriptName("faultline")
    .parserConfiguration({ "populate--": true, "duplicate-arguments-array": true })
    .command(COMMANDS.map((it) => it(wantsShortHelp)))
    .demandCommand(1, "No command given")
    .recommendCommands()
    .strict()
    .wrap(Math.min(110, process.stdout.columns ?? 100))
    .epilogue(
      "Exit codes: 0 valid, 1 invalid, 2 unknown, 130 interrupted, 254 bad arguments, 255 harness error.",
    )
    .exitProcess(false)
    .fail((message, error) => {
      if (error) throw error;
      // The types of yargs omit this method.
      const flags = Object.keys(Reflect.get(cli, "getOptions").call(cli).key);
      throw new UsageError(explainUnknownFlags(message, flags), {
        hint: usageOf(args[0]),
      });
    });
  // yargs would answer `hunt etcd --version 3.5.0` with Faultline's version and exit code 0.
  if (args.every((it) => ["--version", "--help", "help"].includes(it)))
    cli.version(packageVersion());
  else cli.version(false);
  // yargs formats the help before every command, in case it fails. That is slow, and `fail` above never prints it.
  Reflect.get(cli, "getInternalMethods").call(cli).getUsageInstance().cacheHelpMessage = () => {};
  await cli.parseAsync().catch((thrown) => {
    // yargs throws an error of its own for a flag without a value.
    if (thrown?.name !== "YError") throw thrown;
    const flag = thrown.message.match(/^Not enough arguments following: (.+)/)?.[1];
    const message = flag ? `${flag.length > 1 ? "--" : "-"}${flag} needs a value` : thrown.message;
    throw new UsageError(message, { hint: usageOf(args[0]) });
  });
}

/** A usage hint for the named command, or a general hint if there is no such command. */
function usageOf(name = ""): string {
  const usages = COMMANDS.map((it) => String(it(false).command));
  const usage = usages.find((each) => each.split(" ")[0] === name);
  if (usage === undefined) return "Run faultline --help to see all commands.";
  return `Usage: faultline ${usage}. Run faultline ${name} --help for details.`;
}

/** Prints the error and returns its exit code. */
function reportFailure(thrown: unknown): number {
  if (thrown instanceof FaultlineError) {
    printStatus(`faultline: ${thrown.message}`);
    if (thrown.hint) printStatus(`Hint: ${thrown.hint}`);
    return thrown.exitCode;
  }
  if (isSystemError(thrown)) {
    printStatus(`faultline: ${thrown.message}`);
    return 255;
  }
  printStatus(`faultline: internal error\n${thrown instanceof Error ? thrown.stack : thrown}`);
  return 255;
}

/** An operating system error (disk, network, resource limit), for which a stack trace would not help. */
function isSystemError(thrown: unknown): thrown is Error {
  return thrown instanceof Error && "errno" in thrown && "syscall" in thrown;
}
