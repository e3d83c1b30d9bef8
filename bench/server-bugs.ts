import { existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { setTimeout } from "node:timers/promises";
import { parseArgs } from "node:util";
import { execa } from "execa";
import { writeWhole } from "../harness/core/files/files.ts";
import { groupBy } from "../harness/core/history/history.ts";
import { compiledEntry } from "../harness/node/compiled-entry.ts";
import { bugOf, SERVER_BUGS, type ServerBug } from "./fixtures/server-bugs.ts";

/**
 * Hunts for published bugs in servers, and prints the time until each is found. Run it again to resume.
 *
 *     npm run bench:server-bugs -- [--only NAME,...] [--on sim] [--seed N] [--budget SECONDS] [--no-feedback] [--out FOLDER]
 */

/** A line of a hunt's finds.jsonl. */
interface Find {
  readonly group: string;
  readonly seed: number;
  readonly folder: string;
  readonly foundAfterMs: number;
}

interface Row {
  readonly isFound: boolean;
  readonly cells: readonly string[];
}

const POLL_MS = 500;
/** The exit codes of a hunt that has a verdict. */
const VERDICTS = [0, 1, 2];

const { values: options } = parseArgs({
  options: {
    budget: { type: "string", default: "600" },
    "no-feedback": { type: "boolean", default: false },
    on: { type: "string" },
    only: { type: "string", default: "" },
    out: { type: "string", default: "results/server-bugs" },
    seed: { type: "string", default: "1" },
  },
});
const chosen = chosenBugs();
const flags = ["--seed", options.seed, "--budget", options.budget];
if (options.on) flags.push("--on", options.on);
if (options["no-feedback"]) flags.push("--no-feedback");
let isInterrupted = false;
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"])
  process.on(signal, () => {
    isInterrupted = true;
  });

const rows: Row[] = [];
for (const [hunt, bugs] of groupBy(chosen, (it) => it.hunt))
  rows.push(...(await measure(hunt, bugs)));
const foundCount = rows.filter((it) => it.isFound).length;
console.log("| bug | found after | run, or the hunt's other failures |\n|---|---|---|");
for (const { cells } of rows) console.log(`| ${cells.join(" | ")} |`);
console.log(`\nFound ${foundCount} of ${chosen.length} with ${flags.join(" ")}.`);

/** Exits if a flag is invalid. */
function chosenBugs(): readonly ServerBug[] {
  const prefixes = options.only.split(",");
  const names = SERVER_BUGS.map(({ name }) => name);
  const isKnown = (prefix: string): boolean => names.some((name) => name.startsWith(prefix));
  if (prefixes.every(isKnown) && /^\d+$/.test(options.seed) && Number(options.budget) > 0)
    return SERVER_BUGS.filter(({ name }) => prefixes.some((it) => name.startsWith(it)));
  console.error(
    `--seed and --budget take numbers, and --only takes prefixes of: ${names.join(", ")}`,
  );
  process.exit(2);
}

/** Runs one hunt for all bugs of a version, unless its folder already has the result. */
async function measure(hunt: string, bugs: readonly ServerBug[]): Promise<readonly Row[]> {
  const out = resolve(options.out, folderNameOf(flags.join(" ")), folderNameOf(hunt));
  const isOver = () => existsSync(join(out, "complete.json")) || hasFoundAll(hunt, bugs, out);
  if (!isOver() && !isInterrupted) await runHunt(hunt, bugs, out);
  if (!isOver()) process.exitCode = isInterrupted ? 130 : 1;
  const finds = findsIn(hunt, out);
  const others = new Set(finds.filter(({ bug }) => !bug).map(({ group }) => group));
  const miss = [isOver() ? "not found" : "not finished", [...others].join(", ")];
  return bugs.map((bug) => {
    const find = finds.find((it) => it.bug === bug);
    const result = find ? [`${Math.round(find.foundAfterMs / 1_000)} s`, find.folder] : miss;
    return { isFound: find !== undefined, cells: [bug.name, ...result] };
  });
}

function folderNameOf(args: string): string {
  return args.match(/[\w.]+/g)?.join("-") ?? "";
}

/** An unfinished hunt starts again with an empty folder, because what it has learned would shorten its times. */
async function runHunt(hunt: string, bugs: readonly ServerBug[], out: string): Promise<void> {
  rmSync(out, { recursive: true, force: true });
  mkdirSync(out, { recursive: true });
  const args = [
    "hunt",
    ...hunt.split(" "),
    ...flags,
    "--keep-going",
    "--no-shrink",
    "--json",
    "--out",
    out,
  ];
  process.stderr.write(`faultline ${args.join(" ")}\n`);
  // The hunt has its own process group and gets one interrupt, because a second would end it before its cleanup.
  const child = execa(process.execPath, [compiledEntry("harness/cli/main.js"), ...args], {
    detached: true,
    reject: false,
    stdio: ["ignore", "pipe", "inherit"],
  });
  try {
    while (!isInterrupted && !hasFoundAll(hunt, bugs, out))
      if (await Promise.race([child, setTimeout(POLL_MS)])) break;
  } finally {
    child.kill("SIGINT");
  }
  const { exitCode = -1, stdout } = await child;
  const isComplete = !child.killed && VERDICTS.includes(exitCode) && stdout !== "";
  writeWhole(join(out, isComplete ? "complete.json" : "stopped.json"), stdout);
}

function hasFoundAll(hunt: string, bugs: readonly ServerBug[], out: string): boolean {
  const finds = findsIn(hunt, out);
  return bugs.every((bug) => finds.some((it) => it.bug === bug));
}

function findsIn(hunt: string, out: string) {
  const file = join(out, "hunts", hunt.split(" ")[0] ?? "", "finds.jsonl");
  // The hunt may be writing the last line.
  const lines = existsSync(file) ? readFileSync(file, "utf8").split("\n").slice(0, -1) : [];
  const finds = lines.map((line): Find => JSON.parse(line));
  return finds.map((find) => {
    const ofRun = finds.filter(({ seed }) => seed === find.seed).map(({ group }) => group);
    return { ...find, bug: bugOf(hunt, find.group, ofRun) };
  });
}
