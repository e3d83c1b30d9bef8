// A cluster's hunt as text, as JSON and as a page.

import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import { displayFaultName } from "../../core/faults/fault-types.ts";
import { unmetGoals } from "../../core/history/sometimes.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { countOf } from "../../core/text/numbers.ts";
import { UNKNOWN_CAUSE_TEXTS } from "../../core/verdicts/unknown-cause.ts";
import { renderHunt } from "../../report/report.ts";
import { traitsOf } from "../../system/node-traits.ts";
import { codePage } from "../code-coverage/page.ts";
import { codeFacts, codeLines } from "../code-coverage/summary.ts";
import {
  type ClusterFacts,
  factsOf,
  type HuntDocument,
  type HuntReport,
  type HuntTotals,
  remarks,
  totalsOf,
} from "../report.ts";
import type { ClusterRun } from "./cluster-run.ts";
import {
  adviceOf,
  coverageLines,
  coverageOf,
  gapLines,
  neverLines,
  reachedOf,
} from "./coverage.ts";
import type { ClusterFind } from "./findings/findings.ts";
import { findLines, tableLines } from "./findings/text.ts";
import { type ClusterOutcome, doubtsOf, notTestedOf, verdictOf } from "./outcome.ts";
import type { PlannedRun } from "./search.ts";

export function introduction(
  { hunt, search, usual }: ClusterOutcome,
  earlierRuns: number,
): string[] {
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

function describe({ kind, phases, plan }: PlannedRun): string {
  const nodes = countOf(plan.nodes.length, "node");
  if (kind) return `${nodes}: ${kind.name}`;
  const faults = plan.faults.map(displayFaultName).join(", ") || "no faults";
  return `${nodes}, ${countOf(phases.length, "phase")}: ${faults}`;
}

export function progressLine({ search, tally }: ClusterOutcome, planned: PlannedRun, atMs: number) {
  const behaviors = countOf(search.curve.at(-1)?.total ?? 0, "new behavior");
  return `${secondsOf(atMs)}  ${countOf(tally.seeds, "run")} done, ${behaviors}; seed ${planned.plan.seed} has ${describe(planned)}`;
}

export function runLine(
  planned: PlannedRun,
  { failures, observation, ownFailure, summary }: ClusterRun,
  atMs: number,
): string {
  const { faultCount, operationCount, valid } = summary;
  const word = valid === "unknown" ? "UNKNOWN" : valid ? "VALID" : "INVALID";
  const gap = summary.evidence?.doubt === null ? "Left for another run: " : "";
  // A failure is printed with its story.
  const doubt = summary.isCutShort ? "A known failure ended it." : gap + summary.reason;
  const why = ownFailure ?? (valid === "unknown" && failures.length === 0 && doubt);
  const size = [
    ...(planned.kind ? [planned.kind.name] : []),
    countOf(planned.plan.nodes.length, "node"),
    countOf(operationCount, "operation"),
    countOf(faultCount, "fault"),
    ...(planned.plan.stepper?.sites?.stalls ? [countOf(observation.stalls ?? 0, "stall")] : []),
  ];
  return `${secondsOf(atMs)}  seed ${planned.plan.seed} is ${word}: ${size.join(", ")}${why ? `. ${why}` : ""}`;
}

export function skipLine({ plan }: PlannedRun, { summary }: ClusterRun, atMs: number): string {
  return `${secondsOf(atMs)}  seed ${plan.seed} is skipped: ${summary.reason}`;
}

/** The parts that every hunt has. */
function findingsOf({ elapsedMs, runs, tally, usual }: ClusterOutcome): HuntTotals {
  const unknown = runs.flatMap(({ folder, planned, summary }) =>
    folder !== null && summary.valid === "unknown" ? [[planned.plan.seed, folder] as const] : [],
  );
  return {
    result: { tally, elapsedMs, limits: [] },
    examples: new Map(unknown),
    planOf: (seed) => runs.find((it) => it.planned.plan.seed === seed)?.planned.plan ?? usual,
  };
}

export function clusterReport(outcome: ClusterOutcome): HuntReport {
  const { finds, folder, hunt, runs } = outcome;
  const document = documentOf(outcome);
  const { reason, unknownBecause } = document;
  const code = outcome.code ? codeLines(outcome.code) : [];
  const whyNoCode = outcome.code?.files.length === 0 ? code : [];
  const summary = [
    reason,
    ...coverageLines(outcome),
    ...code,
    ...remarks(findingsOf(outcome), hunt, true),
  ];
  const lines = [
    ...finds.flatMap((find) => findLines(find, hunt)),
    ...runs.flatMap(({ folder, planned, summary: it }) =>
      it.valid === false && folder === null
        ? `✗ ${it.group}  seed ${planned.plan.seed}, whose files are missing: ${it.reason}`
        : [],
    ),
    ...(finds.some((it) => it.isViolation) && !hunt.keepGoing ? whyNoCode : summary),
    ...(unknownBecause ? [`UNKNOWN: ${UNKNOWN_CAUSE_TEXTS[unknownBecause]}`] : []),
    `  hunt    ${join(folder, "index.html")}`,
    ...tableLines(finds),
  ];
  return { document, text: `${lines.join("\n")}\n` };
}

function documentOf(outcome: ClusterOutcome): HuntDocument & ClusterFacts {
  const { crashedSites, reached, workShare } = coverageOf(outcome);
  const described = ({ foundAfterMs, repeats, shrunk, ...find }: ClusterFind) => ({
    ...factsOf(find, find.story),
    name: find.name,
    cause: find.cause,
    isProven: find.isProven,
    runs: find.runs,
    consequences: find.consequences,
    functions: find.functions ?? [],
    foundAfterMs,
    repeats: repeats ?? null,
    shrunk: shrunk ? factsOf(shrunk, shrunk.story) : null,
  });
  const count = (type: "ok" | "info") =>
    outcome.runs.reduce((sum, it) => sum + (it.ops?.[type] ?? 0), 0);
  const verdict = verdictOf(outcome);
  return {
    ...totalsOf(findingsOf(outcome), outcome.hunt),
    ...verdict,
    ...(verdict.valid === "unknown" && { unknownBecause: outcome.tally.unknownCause }),
    driver: outcome.usual.driver,
    ops: { invoked: outcome.tally.operations, ok: count("ok"), info: count("info") },
    finds: outcome.finds.filter((it) => it.isViolation).map(described),
    notRecovered: outcome.finds.filter((it) => !it.isViolation).map(described),
    reached: { ...reached, crashedSites },
    neverHappened: neverLines(outcome),
    advice: adviceOf(outcome),
    doubts: doubtsOf(outcome),
    skipped: outcome.skipped,
    gaps: outcome.tally.openGaps,
    notTested: notTestedOf(outcome),
    workShare,
    codeCoverage: outcome.code ? codeFacts(outcome.code) : null,
    page: join(outcome.folder, "index.html"),
  };
}

export function pageOf(outcome: ClusterOutcome): string {
  const { elapsedMs, finds, hunt, runs, search, tally, usual } = outcome;
  const linked = (folder: string): string => relative(outcome.folder, folder);
  return renderHunt({
    ...coverageOf(outcome),
    ...verdictOf(outcome),
    subject: subjectOf(usual),
    command: hunt.command,
    workloads: search.workloads,
    faults: [...search.faults].map(displayFaultName),
    code: outcome.code ? codePage(outcome.code) : null,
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
      reason: (shrunk ?? find).reason,
      storyLines: (shrunk ?? find).storyLines,
      replay: (shrunk ?? find).plan.reproduce,
      shrunk: shrunk && {
        folder: linked(shrunk.folder),
        repeats: usual.driver === "sim" ? undefined : repeats,
      },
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
