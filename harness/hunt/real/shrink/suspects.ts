import { faultRecord } from "../../../core/faults/faults.ts";
import type { ScheduledFault } from "../../../core/faults/schedule.ts";
import type { History } from "../../../core/history/history.ts";
import { notedLines } from "../../../core/history/notes.ts";
import { NS_PER_MS } from "../../../core/ids.ts";
import { groupOfProcess } from "../../../core/plans/client-groups.ts";
import type { Plan } from "../../../core/plans/plan.ts";
import { resultsNamed } from "../../../core/verdicts/named-failure.ts";
import type { VerdictDocument } from "../../../core/verdicts/verdict-document.ts";
import { endMs } from "./live-plans.ts";

/** A crash can lose a write that was acknowledged shortly before. */
const LATE_MS = 300;

/**
 * The moment that each finding of a violation points to, earliest first: the injection of the first fault that it
 * names, or else its last operation. Final reads are ignored, because they only reveal an earlier loss.
 */
export function momentsOf(
  { checkers }: Pick<VerdictDocument, "checkers">,
  fingerprint: string,
  history: History,
): readonly number[] {
  const final = notedLines(history).find(({ note }) => note.note === "final-phase")?.op.index;
  const findings = Object.values(resultsNamed(checkers, fingerprint))[0]?.findings ?? [];
  const times = findings.flatMap(({ ops: lines }) => {
    const ops = lines
      .filter((line) => final === undefined || line < final)
      .toSorted((a, b) => a - b)
      .flatMap((line) => history.ops[line] ?? []);
    return (ops.find((op) => faultRecord(op)?.phase === "start") ?? ops.at(-1))?.time ?? [];
  });
  return times.map((ns) => ns / NS_PER_MS).sort((a, b) => a - b);
}

/** The group of the first client that a finding of the violation names. */
export function failingGroup(
  { checkers }: VerdictDocument,
  fingerprint: string,
  history: History,
  plan: Plan,
) {
  const [result] = Object.values(resultsNamed(checkers, fingerprint));
  const processes = result?.findings?.[0]?.ops.map((it) => history.opWithIndex(it)?.process);
  const client = processes?.find((it) => typeof it === "number");
  return client === undefined ? undefined : groupOfProcess(plan, client);
}

/** The faults, starting with those that the most moments point to. Without moments, they keep their order. */
export function suspects(
  faults: readonly ScheduledFault[],
  momentsMs: readonly number[],
): readonly ScheduledFault[] {
  const [firstMs] = momentsMs;
  if (firstMs === undefined) return faults;
  const blamed = momentsMs.flatMap((atMs) => nearest(faults, atMs, 1));
  const votesOf = (fault: ScheduledFault): number => blamed.filter((it) => it === fault).length;
  return nearest(faults, firstMs, faults.length).toSorted((a, b) => votesOf(b) - votesOf(a));
}

/** The `count` faults that are closest to a moment. A fault that starts later counts as farther away than all others. */
export function nearest(
  faults: readonly ScheduledFault[],
  atMs: number,
  count: number,
): readonly ScheduledFault[] {
  const distanceOf = (it: ScheduledFault): number =>
    it.startAtMs > atMs + LATE_MS ? it.startAtMs : Math.max(0, atMs - endMs(it));
  return faults.toSorted((a, b) => distanceOf(a) - distanceOf(b)).slice(0, count);
}
