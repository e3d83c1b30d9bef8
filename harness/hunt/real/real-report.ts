// A hunt on real nodes as text, as JSON and as a page.

import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import { displayFaultName } from "../../core/faults/fault-types.ts";
import { unmetGoals } from "../../core/history/sometimes.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { asJson } from "../../core/text/as-json.ts";
import { countOf, shareText } from "../../core/text/numbers.ts";
import { shellWord } from "../../options/command-line.ts";
import { renderHunt } from "../../report/report.ts";
import { traitsOf } from "../../system/node-traits.ts";
import { type HuntFindings, huntFacts, remarks } from "../simulated/hunt-report.ts";
import {
  coverageOf,
  doubtsOf,
  notTestedOf,
  type RealFind,
  type RealOutcome,
  type SavedFailure,
  verdictOf,
} from "./outcome.ts";
import type { RealHunt } from "./real-request.ts";
import type { RealRun } from "./real-run.ts";
import type { PlannedRun } from "./search.ts";

/** The page has the complete lists. */
const MAX_LISTED = 8;

export function introduction({ hunt, search, usual }: RealOutcome, earlierRuns: number): string[] {
  const { jobs, seedCount, timeLimitMs } = hunt;
  const limits = [
    seedCount && countOf(seedCount, "run"),
    timeLimitMs && `${timeLimitMs / 1_000} s`,
  ];
  const existing = traitsOf(hunt.subject.system).server?.existing;
  const project =
    existing && "project" in existing ? ` of the Compose project ${existing.project}` : "";
  return [
    `Hunting ${subjectOf(usual)} for ${limits.filter(Boolean).join(" or ")}, ${countOf(jobs, "cluster")} at a time.`,
    `  workloads  ${search.workloads.join(", ")}`,
    `  faults     ${usual.faults.map(displayFaultName).join(", ") || "none"}`,
    ...(search.isAudited
      ? ["  audit      reads each replica after a restart; --no-audit turns it off"]
      : []),
    ...(existing
      ? [
          `  touches    the running nodes ${usual.nodes.join(", ")}${project}; their data is not replaced`,
        ]
      : []),
    ...(earlierRuns > 0
      ? [`  continues  after ${countOf(earlierRuns, "run")} of earlier hunts`]
      : []),
  ];
}

function subjectOf({ driver, serverVersion, system }: Plan): string {
  return `${system}${serverVersion ? ` ${serverVersion}` : ""} on ${driver}`;
}

function secondsOf(ms: number): string {
  return `${String(Math.round(ms / 1_000)).padStart(3)} s`;
}

function describe({ phases, plan }: PlannedRun): string {
  const faults = plan.faults.map(displayFaultName).join(", ") || "no faults";
  return `${countOf(plan.nodes.length, "node")}, ${countOf(phases.length, "phase")}: ${faults}`;
}

export function progressLine({ search, tally }: RealOutcome, planned: PlannedRun, atMs: number) {
  const behaviors = countOf(search.curve.at(-1)?.total ?? 0, "new behavior");
  return `${secondsOf(atMs)}  ${countOf(tally.seeds, "run")} done, ${behaviors}; seed ${planned.plan.seed} has ${describe(planned)}`;
}

export function runLine(
  planned: PlannedRun,
  { failures, ownFailure, summary }: RealRun,
  atMs: number,
): string {
  const { faultCount, operationCount, valid } = summary;
  const word = valid === "unknown" ? "UNKNOWN" : valid ? "VALID" : "INVALID";
  const gap = summary.evidence?.doubt === null ? "Left for another run: " : "";
  // A failure is printed with its story.
  const why = ownFailure ?? (valid === "unknown" && failures.length === 0 && gap + summary.reason);
  const size = [
    countOf(planned.plan.nodes.length, "node"),
    countOf(operationCount, "operation"),
    countOf(faultCount, "fault"),
  ];
  return `${secondsOf(atMs)}  seed ${planned.plan.seed} is ${word}: ${size.join(", ")}${why ? `. ${why}` : ""}`;
}

export function findLines(find: RealFind, { run }: RealHunt): readonly string[] {
  const { foundAfterMs, group, isViolation, repeats, shrunk } = find;
  const { folder, plan, reason, storyLines } = shrunk ?? find;
  const varied = Object.entries(plan.settings).filter(([name]) => !(name in run.settings));
  const which = shrunk
    ? `Shrunk to ${Math.round(plan.timeLimitMs / 1_000)} s. That plan`
    : "Not shrunk. The plan";
  return [
    `${isViolation ? "✗" : "?"} ${group}  seed ${find.plan.seed}, after ${secondsOf(foundAfterMs).trim()}`,
    ...reason.split("\n").map((line) => `  ${line}`),
    // The process of the run does not know the width of the terminal.
    ...storyLines.map((line) => line.slice(0, process.stdout.columns)),
    ...(repeats
      ? [`  ${which} failed in ${repeats.failures} of ${countOf(repeats.runs, "run")}.`]
      : []),
    `  cluster ${[countOf(plan.nodes.length, "node"), ...varied.map((it) => it.join("="))].join(", ")}`,
    `  report  ${folder}/report.html`,
    `  replay  ${plan.reproduce}`,
    `  known?  to accept this failure, pass --known-failure ${shellWord(group)}`,
  ];
}

/** The parts that a hunt in the simulator has too. */
export function findingsOf({ elapsedMs, runs, tally, usual }: RealOutcome): HuntFindings {
  const unknown = runs.flatMap(({ folder, planned, summary }) =>
    folder !== null && summary.valid === "unknown" ? [[planned.plan.seed, folder] as const] : [],
  );
  return {
    result: { tally, elapsedMs, finds: [], limits: [] },
    catches: [],
    examples: new Map(unknown),
    planOf: (seed) => runs.find((it) => it.planned.plan.seed === seed)?.planned.plan ?? usual,
  };
}

function neverLines(outcome: RealOutcome, most = Infinity): readonly string[] {
  const { lacksFailover, never } = coverageOf(outcome);
  const unavailable = outcome.usual.leftOutFaults.map(({ fault }) => displayFaultName(fault));
  const lists = Object.entries({
    ...never,
    [`Faults that are not available on ${outcome.usual.driver}`]: unavailable,
  });
  return [
    ...(lacksFailover ? ["No failover happened."] : []),
    ...lists.flatMap(([what, names]) => {
      const more = names.length > most ? `, and ${names.length - most} more` : "";
      return names.length === 0 ? [] : `${what}: ${names.slice(0, most).join(", ")}${more}`;
    }),
  ];
}

function gapLines(outcome: RealOutcome): readonly string[] {
  const { openGaps, seeds } = outcome.tally;
  return [
    ...openGaps.map(({ reason, seed }) => `Never tested, as in seed ${seed}: ${reason}`),
    ...notTestedOf(outcome).map(
      ({ message, runs }) => `Not tested in ${runs} of ${countOf(seeds, "run")}: ${message}`,
    ),
  ];
}

function reachedOf(outcome: RealOutcome): readonly (readonly [number, string])[] {
  const { reached } = coverageOf(outcome);
  return [
    [reached.phases, "phase"],
    [reached.faults, "fault"],
    [reached.failovers, "failover"],
    [reached.crashedSites, "crashed I/O site"],
    [reached.logTemplates, "distinct log message"],
    [reached.clientErrors, "distinct client error"],
  ];
}

export function realReport(outcome: RealOutcome): string {
  const { finds, folder, hunt, runs } = outcome;
  const { reason } = verdictOf(outcome);
  const summary = [
    reason,
    `Reached ${reachedOf(outcome)
      .map(([count, noun]) => countOf(count, noun))
      .join(", ")}.`,
    `Clients were at work for ${shareText(coverageOf(outcome).workShare, 1)} of the time.`,
    ...neverLines(outcome, MAX_LISTED),
    ...gapLines(outcome),
    ...remarks(findingsOf(outcome), hunt),
  ];
  const lines = [
    ...finds.flatMap((find) => findLines(find, hunt)),
    ...runs.flatMap(({ folder, planned, summary: it }) =>
      it.valid === false && folder === null
        ? `✗ ${it.group}  seed ${planned.plan.seed}, whose files are missing: ${it.reason}`
        : [],
    ),
    ...(finds.some((it) => it.isViolation) && !hunt.keepGoing ? [] : summary),
    `  hunt    ${join(folder, "index.html")}`,
  ];
  return `${lines.join("\n")}\n`;
}

/** Has all keys of a hunt in the simulator. */
export function realDocument(outcome: RealOutcome): string {
  const { crashedSites, reached, workShare } = coverageOf(outcome);
  const factsOf = ({ fingerprint, folder, group, plan, reason, story }: SavedFailure) => {
    return {
      fingerprint,
      group,
      seed: plan.seed,
      reason,
      hash: null,
      folder,
      reproduce: plan.reproduce,
      story,
    };
  };
  const count = (type: "ok" | "info") =>
    outcome.runs.reduce((sum, it) => sum + (it.ops?.[type] ?? 0), 0);
  return asJson({
    ...huntFacts(findingsOf(outcome), outcome.hunt),
    ...verdictOf(outcome),
    driver: outcome.usual.driver,
    ops: { invoked: outcome.tally.operations, ok: count("ok"), info: count("info") },
    finds: outcome.finds
      .filter((it) => it.isViolation)
      .map(({ foundAfterMs, repeats = null, shrunk, ...find }) => {
        return { ...factsOf(find), foundAfterMs, repeats, shrunk: shrunk ? factsOf(shrunk) : null };
      }),
    notRecovered: outcome.finds.filter((it) => !it.isViolation).map(factsOf),
    reached: { ...reached, crashedSites },
    neverHappened: neverLines(outcome),
    doubts: doubtsOf(outcome),
    gaps: outcome.tally.openGaps,
    notTested: notTestedOf(outcome),
    workShare,
    page: join(outcome.folder, "index.html"),
  });
}

export function pageOf(outcome: RealOutcome): string {
  const { elapsedMs, finds, hunt, runs, search, tally, usual } = outcome;
  const linked = (folder: string): string => relative(outcome.folder, folder);
  return renderHunt({
    ...coverageOf(outcome),
    ...verdictOf(outcome),
    subject: subjectOf(usual),
    command: hunt.command,
    workloads: search.workloads,
    faults: [...search.faults].map(displayFaultName),
    curve: search.curve,
    tookMs: elapsedMs,
    reached: reachedOf(outcome).map(([count, noun]) => ({ count, label: `${noun}s` })),
    neverHappened: [
      ...neverLines(outcome),
      ...gapLines(outcome),
      ...unmetGoals(tally.marks).map((it) => `This assertion never held: ${it}`),
    ],
    findings: finds.map(({ repeats, shrunk, ...find }) => ({
      ...find,
      folder: linked(find.folder),
      ...(shrunk && repeats && { shrunk: { ...repeats, folder: linked(shrunk.folder) } }),
    })),
    runs: runs.map(({ folder, planned, summary }) => ({
      ...summary,
      seed: planned.plan.seed,
      description: describe(planned),
      // A pruned run has no report.
      folder: folder && existsSync(join(folder, "report.html")) ? linked(folder) : null,
    })),
  });
}
