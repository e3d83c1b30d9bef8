// What has happened so far in an episode.

import type { Episode } from "../../core/faults/episodes.ts";
import { isFaultRecord } from "../../core/faults/faults.ts";
import { isWrite } from "../../core/history/operation-types.ts";
import { type NodeId, NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import type { GeneratorEvent, ThreadId } from "../../generator/generator.ts";
import type { Step } from "../scheduler/policy.ts";

interface Mark {
  /** When the step's injection completed, and the first node that it hit. */
  readonly activeNs?: TimeNs;
  readonly node?: NodeId | undefined;
  /** When the writes succeeded that the step's next operation waits for. */
  readonly writtenNs?: TimeNs;
}

export interface Progress {
  readonly episode: Episode;
  readonly number: number;
  readonly unitMs: number;
  readonly startNs: TimeNs;
  /** One for each step. */
  readonly marks: readonly Mark[];
  /** The time of the latest injection or heal. Only a write that was invoked since then shows progress. */
  readonly changedNs: TimeNs;
  /** When the latest maintenance operation ended, also in an earlier episode. */
  readonly maintainedNs: TimeNs;
  readonly writers: readonly ThreadId[];
  readonly writes: number;
  readonly isAbandoned: boolean;
  /** Whether the last attempt to heal some fault has failed. */
  readonly isUnhealed: boolean;
  /** The longest time that writes took to resume under a fault: the failover time of a system that names no leader. */
  readonly stallMs: number | null;
}

/** A shorter gap between writes is no sign of a failover. */
const LEAST_STALL_MS = 200;
const NO_WRITES = { writers: [], writes: 0 };

export const BEFORE_FIRST_EPISODE: Progress = {
  ...NO_WRITES,
  episode: { name: "", steps: [] },
  number: 0,
  unitMs: 0,
  startNs: 0,
  marks: [],
  changedNs: 0,
  maintainedNs: 0,
  isAbandoned: false,
  isUnhealed: false,
  stallMs: null,
};

export function started(
  last: Progress,
  episode: Episode,
  unitMs: number,
  startNs: TimeNs,
): Progress {
  const marks = episode.steps.map(() => ({}));
  return { ...last, episode, number: last.number + 1, unitMs, startNs, marks, isAbandoned: false };
}

/** @param wantsWrite whether a step that is due is now waiting for a write. */
export function progressAfter(
  progress: Progress,
  event: GeneratorEvent,
  steps: readonly Step[],
  wantsWrite: (at: number) => boolean,
): Progress {
  const { thread, time, type } = event;
  if (typeof thread !== "number") return afterFault(progress, event, steps);
  if (!isWrite(event)) return progress;
  const { episode, writers } = progress;
  const isNew = progress.writes > 0 || writers.includes(thread);
  if (type === "invoke" && !isNew) return { ...progress, writers: [...writers, thread] };
  if (type !== "ok") return progress;
  const writes = progress.writes + Number(isNew);
  const marks = progress.marks.map((mark, at) => {
    const { awaits, until } = episode.steps[at] ?? {};
    const { status } = steps[at] as Step;
    if (mark.writtenNs !== undefined) return mark;
    const isReached =
      status === "due"
        ? (isNew || !awaits) && wantsWrite(at)
        : status === "active" && writes >= (typeof until === "number" ? until : 1);
    return isReached ? { ...mark, writtenNs: time } : mark;
  });
  const stallMs = Math.round((time - progress.changedNs) / NS_PER_MS);
  const isFailover =
    writes === 1 && steps[0]?.status === "active" && episode.steps[0]?.until === "failover";
  const isLongest = isFailover && stallMs > (progress.stallMs ?? LEAST_STALL_MS);
  return { ...progress, marks, writes, ...(isLongest && { stallMs }) };
}

function afterFault(progress: Progress, event: GeneratorEvent, steps: readonly Step[]): Progress {
  const { thread, time, value } = event;
  if (!steps.some(({ fault }) => fault.name === thread)) return progress;
  const { episode } = progress;
  const record = isFaultRecord(value) ? value : null;
  const marks = progress.marks.map((mark, at) => {
    const { status } = steps[at] as Step;
    const hasBegun = mark.activeNs === undefined && (status === "active" || status === "done");
    return hasBegun ? { activeNs: time, node: record?.nodes[0] } : mark;
  });
  const hasTimedOut = episode.steps.some(({ awaits, until }, at) => {
    const { status } = steps[at] as Step;
    const waited = status === "injecting" ? awaits === "write" : status === "healing" && until;
    return waited && marks[at]?.writtenNs === undefined;
  });
  const isFinal = steps.some(
    (it) => it.fault.name === thread && it.status === "done" && it.dueNs === time,
  );
  return {
    ...progress,
    ...NO_WRITES,
    marks,
    changedNs: time,
    ...(record?.operation && { maintainedNs: time }),
    isAbandoned: progress.isAbandoned || (episode.needsProgress === true && hasTimedOut),
    isUnhealed:
      progress.isUnhealed || (isFinal && record?.phase === "stop" && record.outcome === "failed"),
  };
}
