// Hunts for known bugs, and prints the time until each first shows. Run it again to resume. See README.md.
//
//   node dist/bench/finds.js [--build FOLDER] [--cases FILE] [--programs FOLDER] [--only NAME,...] [--held-out]
//     [--seed N] [--on DRIVER] [--no-feedback] [--limit SECONDS] [--out FOLDER] [--baseline FOLDER]

import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { z } from "zod";
import { writeWhole } from "../harness/core/files/files.ts";
import { groupBy } from "../harness/core/history/history.ts";
import { packageRoot } from "../harness/node/compiled-entry.ts";
import { BUG_CASES, type Bug, type BugCase, caseSchema, isHeldOut } from "./fixtures/bug-cases.ts";
import { findOf, isOver, type TimedHunt, timeHunt } from "./support/timed-hunt.ts";

interface Score {
  readonly isFound: boolean;
  readonly seconds: number;
  readonly evidence: string;
}

/** A miss counts as this many times the limit. */
const MISS_FACTOR = 2;

const { values: options } = parseArgs({
  options: {
    baseline: { type: "string" },
    build: { type: "string", default: packageRoot() },
    cases: { type: "string" },
    "held-out": { type: "boolean", default: false },
    limit: { type: "string" },
    "no-feedback": { type: "boolean", default: false },
    on: { type: "string", default: "sim" },
    only: { type: "string", default: "" },
    out: { type: "string", default: "results/finds" },
    programs: { type: "string" },
    seed: { type: "string", default: "1" },
  },
});
const all = options.cases ? readCases(options.cases) : BUG_CASES;
const stop = new AbortController();
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => stop.abort());
const setup = {
  build: resolve(options.build),
  programs: resolve(options.programs ?? "."),
  on: options.on,
  flags: ["--seed", options.seed, ...(options["no-feedback"] ? ["--no-feedback"] : [])],
};

const rows: { readonly of: BugCase; readonly now: Score; readonly before: Score | null }[] = [];
console.log("| bug | seconds | baseline | run, or the hunt's other failures |\n|---|---|---|---|");
for (const it of chosenCases()) {
  const hunt = await measure(it);
  if (hunt === null) {
    console.log(`| ${it.name} | not finished | | ${join(options.out, it.name, "hunt.log")} |`);
    process.exitCode = stop.signal.aborted ? 130 : 1;
    continue;
  }
  const baseline = options.baseline ? storedHunt(options.baseline, it) : null;
  for (const bug of it.bugs) {
    const [now, before] = [scoreOf(bug, it, hunt), baseline && scoreOf(bug, it, baseline)];
    rows.push({ of: it, now, before });
    console.log(`| ${bug.name} | ${cellOf(now)} | ${cellOf(before)} | ${now.evidence} |`);
  }
}
console.log();
for (const [group, some] of groupBy(rows, (it) => it.of.group)) summarize(group, some);
summarize(
  "held out",
  rows.filter((it) => isHeldOut(it.of, all)),
);
summarize("all", rows);

function readCases(file: string): readonly BugCase[] {
  const { data, error } = z.array(caseSchema).safeParse(JSON.parse(readFileSync(file, "utf8")));
  return data ?? refuse(`${file} is no list of cases:\n${z.prettifyError(error)}`);
}

function chosenCases(): readonly BugCase[] {
  if (!/^\d+$/.test(options.seed) || !(Number(options.limit ?? 1) > 0))
    refuse("--seed and --limit take numbers.");
  const usable = all
    .filter((it) => options["held-out"] || !isHeldOut(it, all))
    .filter((it) => (options.programs || !it.folder) && !(it.needsDocker && options.on === "sim"));
  const chosen = options.only.split(",").flatMap((word) => {
    const some = usable.filter(({ group, name }) => ["", group, name].includes(word));
    if (some.length > 0) return some;
    const names = usable.map((it) => it.name).join(", ");
    return refuse(
      `--only ${word} is no group, and none of: ${names}. --programs and --held-out add cases.`,
    );
  });
  return [...new Set(chosen)].map((it) => ({ ...it, limitS: Number(options.limit ?? it.limitS) }));
}

/** Null if the hunt was interrupted, or ended with an error. */
async function measure(it: BugCase): Promise<TimedHunt | null> {
  const stored = storedHunt(options.out, it);
  if (stored && JSON.stringify(stored.setup) !== JSON.stringify(setup))
    refuse(`${options.out} has results for ${JSON.stringify(stored.setup)}. Pass another --out.`);
  if (stored || stop.signal.aborted) return stored;
  const folder = resolve(options.out, it.name);
  const hunt = await timeHunt(it, folder, { ...setup, interrupt: stop.signal });
  writeWhole(`${folder}.json`, JSON.stringify({ ...hunt, setup }));
  return isOver(it, hunt) ? hunt : null;
}

function storedHunt(out: string, it: BugCase): (TimedHunt & { readonly setup: unknown }) | null {
  const file = join(out, `${it.name}.json`);
  const hunt = existsSync(file) && JSON.parse(readFileSync(file, "utf8"));
  return hunt && isOver(it, hunt) ? hunt : null;
}

function scoreOf(bug: Bug, { limitS }: BugCase, { finds }: TimedHunt): Score {
  const find = findOf(bug, finds);
  if (find && find.afterS <= limitS)
    return { isFound: true, seconds: find.afterS, evidence: `seed ${find.seed}: ${find.group}` };
  const evidence = [...new Set(finds.map((it) => it.group))].join(", ");
  return { isFound: false, seconds: MISS_FACTOR * limitS, evidence };
}

function cellOf(score: Score | null): string {
  if (score === null) return "";
  return score.isFound ? score.seconds.toFixed(0) : "missed";
}

function summarize(title: string, some: typeof rows): void {
  if (some.length === 0) return;
  const meanOf = (scores: readonly Score[]): number =>
    Math.exp(scores.reduce((sum, it) => sum + Math.log(it.seconds), 0) / scores.length);
  const textOf = (scores: readonly Score[]): string =>
    `${scores.filter((it) => it.isFound).length} of ${scores.length} found, geometric mean ${meanOf(scores).toFixed(0)} s`;
  const [now, before] = [some.map((it) => it.now), some.flatMap((it) => it.before ?? [])];
  const ratio = (meanOf(now) / meanOf(before)).toFixed(2);
  const compared =
    before.length === now.length ? `; baseline: ${textOf(before)}; ratio ${ratio}` : "";
  console.log(`${title}: ${textOf(now)}${compared}`);
}

function refuse(message: string): never {
  console.error(message);
  process.exit(2);
}
