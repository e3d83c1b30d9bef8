import { displayFaultName, isMomentary } from "../../core/faults/fault-types.ts";
import type { FaultWindow } from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import { positionText } from "../../core/history/op.ts";
import type { TimeNs } from "../../core/ids.ts";
import { durationText, momentText } from "../../core/text/numbers.ts";
import { oneLine } from "../../core/text/visible.ts";
import type { Blame } from "../../core/verdicts/verdict.ts";

const MAX_BLAMED = 3;

/** Names the faults between a write and the first operation that missed it. */
export function blameText(blame: Blame, history: History): string {
  const { acknowledged, contradicted, faults, lastSeen } = blame;
  const timeOf = (index: number): TimeNs => history.opWithIndex(index)?.time ?? 0;
  const at = (index: number): string =>
    `${momentText(timeOf(index))} (${positionText(history.positionOf(index))})`;
  const seen = lastSeen === undefined ? "" : `, last read at ${at(lastSeen)},`;
  const before =
    lastSeen === undefined
      ? `was first added to at ${at(acknowledged)}`
      : `was last high enough at ${at(lastSeen)}`;
  const story = blame.isCounter
    ? `counter ${before} and was too low at ${at(contradicted)}.`
    : `write was acknowledged at ${at(acknowledged)}${seen} and first missed at ${at(contradicted)}.`;
  if (faults.length === 0) return `No fault was active in between: the ${story}`;
  const names = faults
    .slice(0, MAX_BLAMED)
    .map((it) => `${nameOf(it)} at ${momentText(it.fromNs)}`);
  const more = faults.length > MAX_BLAMED ? ` and ${faults.length - MAX_BLAMED} more` : "";
  return `${names.join(", ")}${more}. The ${story}`;
}

/** Relates a time to the faults that were active then, or else to the most recently healed fault. */
export function timingText(time: TimeNs, windows: readonly FaultWindow[]): string {
  const began = windows.filter(({ fromNs }) => fromNs <= time);
  const active = began.filter(({ toNs }) => toNs === null || toNs > time);
  if (active.length > 0)
    return `${active.map((w) => `${durationText(time - w.fromNs)} into ${nameOf(w)}`).join(", ")}.`;
  const latest = began.reduce<FaultWindow | null>(
    (last, window) => ((window.toNs ?? 0) > (last?.toNs ?? -1) ? window : last),
    null,
  );
  if (latest?.toNs != null)
    return `${durationText(time - latest.toNs)} after ${nameOf(latest)}${isMomentary(latest.fault) ? "" : " was healed"}.`;
  return "before any fault was injected.";
}

function nameOf({ fault, description }: Pick<FaultWindow, "description" | "fault">): string {
  const name = displayFaultName(fault);
  return oneLine(description === "" ? name : `${name} (${description})`, 200);
}
