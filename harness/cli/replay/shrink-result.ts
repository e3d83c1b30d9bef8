// The result of `replay --shrink` for real programs, as text and as JSON.

import { displayFaultName } from "../../core/faults/fault-types.ts";
import { type FaultWindow, faultWindows } from "../../core/faults/faults.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import { countOf } from "../../core/text/numbers.ts";
import { clip } from "../../core/text/visible.ts";
import { faultsIn } from "../../hunt/cluster/shrink/schedule.ts";
import {
  injectedIn,
  type ShrinkResult as ResultOf,
  rateText,
  seconds,
} from "../../hunt/cluster/shrink/shrink-recording.ts";
import type { Candidate } from "../../hunt/cluster/shrink/trials.ts";
import type { Recording } from "../../hunt/replay/recording.ts";
import type { RunData } from "../../report/run-data.ts";
import { type Story, serverStoryOf, storyDocument, storyLines } from "../../report/stories.ts";

export type ShrinkResult = ResultOf<RunData> & { readonly story?: Story | null | undefined };

const ENDS: Readonly<Record<ShrinkResult["end"], string>> = {
  complete: "nothing more could be removed",
  budget: "the budget ran out, so a smaller run may exist (raise --shrink-time)",
  unknown: "some candidates were always UNKNOWN, so a smaller run may exist",
  interrupt: "interrupted, so a smaller run may exist",
};

export function textOf(result: ShrinkResult): string {
  const { end, kept, original, runner, runs, smallest, tookMs, unknowns, withoutFaults } = result;
  const others = [
    ...(runner.others.size > 0 ? [`  others  ${[...runner.others].join(", ")}`] : []),
    ...unknowns
      .slice(-1)
      .map(
        (last) =>
          `  ignored ${countOf(unknowns.length, "run")} without a result. The last: ${last}`,
      ),
  ];
  const hint =
    2 * unknowns.length > runs
      ? "Most runs had no result. Fix the cause of that first."
      : original.plan.driver === "sim"
        ? "Those were smaller runs. The recorded run still replays exactly. To try more, raise --shrink-time."
        : "Shrinking needs a run that fails in about a third of its replays. Try another failed run.";
  if (smallest === null || kept === null)
    return linesOf([
      `? ${runner.fingerprint ?? "A violation"} did not occur in ${countOf(runs, "replay")}, so nothing was shrunk`,
      ...others,
      ...(end === "interrupt" ? [] : [`  hint    ${hint}`]),
    ]);
  const faults = injectedIn(smallest);
  return linesOf([
    `✗ ${runner.fingerprint}: ${countOf(faults.length, "fault")}, ${rateText(smallest)}`,
    `  from    ${result.from}${original.runs > 0 ? `; ${rateText(original)}` : ""}`,
    `  to      ${result.to}`,
    ...faults.map((fault) => `  fault   ${faultText(fault)}`),
    ...(withoutFaults
      ? [
          `  note    Without any fault, it also ${rateText(withoutFaults)}. If the final check reads too early, set finalCheck.within.`,
        ]
      : []),
    `  search  ${countOf(runs, "run")} in ${seconds(tookMs)}; ${ENDS[end]}`,
    ...others,
    `  reason  ${kept.verdict.reason}`,
    ...storyLines(storyOf(result)).map((it) => clip(it, (process.stdout.columns || 120) - 1)),
    ...(kept.verdict.hash === null ? [] : [`  hash    ${kept.verdict.hash}`]),
    `  report  ${kept.runFolder}/report.html`,
    `  replay  ${kept.verdict.reproduce}`,
  ]);
}

export function documentOf({ found, history, planFile }: Recording, result: ShrinkResult): object {
  const { end, kept, original, runner, runs, smallest } = result;
  return {
    schema: 1,
    plan: planFile,
    valid: kept ? false : "unknown",
    reason: kept?.verdict.reason ?? `The violation did not occur in ${countOf(runs, "replay")}.`,
    fingerprint: kept && runner.fingerprint,
    hash: kept?.verdict.hash ?? null,
    recorded: found,
    otherFingerprints: [...runner.others],
    folder: kept?.runFolder ?? null,
    story: storyDocument(storyOf(result)),
    withoutFaults: result.withoutFaults ? factsOf(result.withoutFaults, []) : null,
    unknownRuns: result.unknowns.length,
    original: factsOf(original, history ? faultWindows(history) : faultsIn(original.plan)),
    shrunk: smallest && {
      ...factsOf(smallest, injectedIn(smallest)),
      plan: `${kept?.runFolder}/plan.json`,
      runs,
      isMinimal: end === "complete",
      isInterrupted: end === "interrupt",
    },
  };
}

function factsOf({ failures, plan, runs }: Candidate, injected: readonly unknown[]): object {
  const { concurrency: clients, keyCount: keys, nodes, timeLimitMs } = plan;
  const counts = { faults: injected.length, plannedFaults: faultsIn(plan).length };
  return { ...counts, keys, clients, nodes: nodes.length, timeLimitMs, replays: runs, failures };
}

function faultText({ description, fault, fromNs, target, toNs }: FaultWindow): string {
  const to = toNs === null ? "the end" : seconds(toNs / NS_PER_MS, 1);
  const aim = target === "explicit" ? "" : ` (${target})`;
  return `${displayFaultName(fault)}${aim} from ${seconds(fromNs / NS_PER_MS, 1)} to ${to}: ${description}`;
}

function linesOf(lines: readonly string[]): string {
  return `${lines.join("\n")}\n`;
}

function storyOf({ kept, runner, story }: ShrinkResult): Story | null {
  return (
    story ?? (kept && serverStoryOf(kept, runner.fingerprint ?? "", { isUnderHeadline: true }))
  );
}
