import type { Op } from "../../core/history/op.ts";
import type { DraftFinding } from "../../core/verdicts/render.ts";
import { opRef, text } from "../../core/verdicts/text.ts";
import type { Poll } from "../kafka/log-history.ts";
import type { Commit, Partition } from "./partitions.ts";

export const GROUP_ANOMALIES = {
  "group-skip":
    "A consumer started behind a message that no member of its group had received, so the group never processes that message.",
  "offset-rewind":
    "A consumer started before an offset that its group had committed, so the group processes committed messages again.",
} as const;

/** The polls of the group, in completion order. */
function groupPolls({ polls }: Partition): readonly Poll[] {
  return polls
    .filter(({ invoke }) => invoke.f === "poll")
    .sort((a, b) => a.end.index - b.end.index);
}

/** A consumer commits only what an earlier poll returned, so the group has received everything before a poll's start. */
export function skippedMessages(partition: Partition): readonly DraftFinding[] {
  const { key, polls } = partition;
  const known = new Map<number, readonly [message: string, shownBy: Op]>();
  for (const { end, pairs } of polls)
    for (const [offset, message] of pairs) known.set(offset, [message, end]);
  const remaining = [...known].sort(([a], [b]) => b - a);
  const received = new Set<number>();
  const findings: DraftFinding[] = [];
  for (const { end, from, invoke, pairs } of groupPolls(partition)) {
    for (let next = remaining.at(-1); next && next[0] < from; next = remaining.at(-1)) {
      const [offset, [message, shownBy]] = next;
      remaining.pop();
      if (received.has(offset)) continue;
      findings.push({
        anomaly: "group-skip",
        message: text`log ${key}: ${message} is at offset ${offset} (${opRef(shownBy.index)}), and no member of the group had received it, but the poll at ${opRef(end.index)} started at offset ${from}`,
        ops: [invoke.index, end.index, shownBy.index].sort((a, b) => a - b),
        key,
      });
    }
    for (const [offset] of pairs) received.add(offset);
  }
  return findings;
}

/** Polls that start below an offset whose commit had completed before. */
export function rewoundOffsets({ commits, key, polls }: Partition): readonly DraftFinding[] {
  const remaining = commits.toSorted((a, b) => b.end.index - a.end.index);
  const findings: DraftFinding[] = [];
  let highest: Commit | null = null;
  for (const { end, from, invoke } of polls) {
    for (let next = remaining.at(-1); next && next.end.index < invoke.index; ) {
      if (highest === null || next.offset > highest.offset) highest = next;
      remaining.pop();
      next = remaining.at(-1);
    }
    if (invoke.f !== "poll" || highest === null || from >= highest.offset) continue;
    findings.push({
      anomaly: "offset-rewind",
      message: text`log ${key}: the group committed offset ${highest.offset} (${opRef(highest.end.index)}), but the later poll at ${opRef(end.index)} started at offset ${from}`,
      ops: [highest.end.index, invoke.index, end.index],
      key,
    });
  }
  return findings;
}

/** How often the group received an offset that it had received before. */
export function redeliveryCount(partition: Partition): number {
  const offsets = groupPolls(partition).flatMap(({ pairs }) => pairs.map(([offset]) => offset));
  return offsets.length - new Set(offsets).size;
}
