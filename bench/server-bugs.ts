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
 *     npm run bench:server-bugs -- [--only NAME,...] [--seed N] [--budget SECONDS] [--no-feedback] [--out FOLDER]
 */

/** A line of a hunt's finds.jsonl. */
interface Find {
  readonly group: string;
  readonly seed: number;
  readonly folder: string;
  readonly foundAfterMs: number;
}

const POLL_MS = 500;
/** The exit codes of a hunt that has a verdict. */
const VERDICTS = [0, 1, 2];

const { values: options } = parseArgs({
  options: {
    budget: { type: "string", default: "600" },
    "no-feedback": { type: "boolean", default: false },
    only: { type: "string", default: "" },
    out: { type: "string", default: "results/server-bugs" },
    seed: { type: "string", default: "1" },
  },
});
const prefixes = options.only.split(",");
const names = SERVER_BUGS.map(({ name }) => name);
const isKnown = (prefix: string): boolean => names.some((name) => name.startsWith(prefix));
if (!prefixes.every(isKnown) || !/^\d+$/.test(options.seed) || !(Number(options.budget) > 0)) {
  process.stderr.write(
    `--seed and --budget take numbers, and --only takes prefixes of: ${names.join(", ")}\n`,
  );
  process.exit(2);
}
const chosen = SERVER_BUGS.filter(({ name }) => prefixes.some((it) => name.startsWith(it)));
const flags = ["--seed", options.seed, "--budget", options.budget];
if (options["no-feedback"]) flags.push("--no-feedback");
let isInterrupted = false;
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"])
  process.on(signal, () => {
    isInterrupted = true;
  });

const rows = ["| bug | found after | run, or the hunt's other failures |", "|---|---|---|"];
let foundCount = 0;
for (const [hunt, bugs] of groupBy(chosen, (it) => it.hunt)) {
  const out = resolve(
    options.out,
    ...[flags.join(" "), hunt].map((it) => it.match(/[\w.]+/g)?.join("-") ?? ""),
  );
  const isOver = () => existsSync(join(out, "complete.json")) || hasFoundAll(hunt, bugs, out);
  if (!isOver() && !isInterrupted) await runHunt(hunt, bugs, out);
  const finds = findsIn(hunt, out);
  const others = new Set(finds.filter(({ bug }) => !bug).map(({ group }) => group));
  for (const bug of bugs) {
    const find = finds.find((it) => it.bug === bug);
    if (find) foundCount++;
    const miss = isOver() ? "not found" : "not finished";
    const time = find ? `${Math.round(find.foundAfterMs / 1_000)} s` : miss;
    rows.push(`| ${bug.name} | ${time} | ${find?.folder ?? [...others].join(", ")} |`);
  }
  if (!isOver()) process.exitCode = isInterrupted ? 130 : 1;
}
process.stdout.write(
  `${rows.join("\n")}\n\nFound ${foundCount} of ${chosen.length} with ${flags.join(" ")}.\n`,
);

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
