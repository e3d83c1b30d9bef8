import type { Op } from "../../core/history/op.ts";
import { countBelow } from "../../core/values/binary-search.ts";
import type { DraftFinding } from "../../core/verdicts/render.ts";
import { opRef, type Text, text } from "../../core/verdicts/text.ts";
import type { LogHistory, Poll, Send } from "./log-history.ts";
import { lostMessages, unseenMessages } from "./unseen-messages.ts";

export const LOG_ANOMALIES = {
  "inconsistent-offsets": "One offset of a log had two messages.",
  duplicate: "One message had two offsets.",
  "thin-air-read": "A poll returned a message that no client had sent.",
  "aborted-read": "A poll returned a message whose send had definitely failed.",
  "nonmonotonic-poll": "A poll returned offsets out of order, or below its start offset.",
  "nonmonotonic-send": "A client's later message got an earlier offset.",
  "poll-skip": "A poll skipped a message that is in the log, so its client will never see it.",
  "lost-write":
    "No poll returned an acknowledged message, although polls read past its offset or to the end of the log.",
} as const;

type LogAnomaly = keyof typeof LOG_ANOMALIES;

/** The message at an offset, and the operation that observed it there. */
interface Placed {
  readonly message: string;
  readonly shownBy: Op;
}

/** All findings for one log. */
export function findingsIn(log: LogHistory): readonly DraftFinding[] {
  const placed = new Map<number, Placed>();
  const places = new Map<string, readonly [number, Op]>();
  const findings: DraftFinding[] = [];
  const report = (anomaly: LogAnomaly, message: Text, ops: readonly Op[]): void => {
    const lines = [...new Set(ops.map(({ index }) => index))].sort((a, b) => a - b);
    findings.push({ anomaly, message: text`log ${log.key}: ${message}`, ops: lines, key: log.key });
  };
  const place = (offset: number, message: string, shownBy: Op): void => {
    const there = placed.get(offset);
    if (there === undefined) placed.set(offset, { message, shownBy });
    else if (there.message !== message)
      report(
        "inconsistent-offsets",
        text`offset ${offset} has ${there.message} (${opRef(there.shownBy.index)}) and ${message} (${opRef(shownBy.index)})`,
        [there.shownBy, shownBy],
      );
    const before = places.get(message);
    if (before === undefined) places.set(message, [offset, shownBy]);
    else if (before[0] !== offset)
      report(
        "duplicate",
        text`${message} is at offset ${before[0]} (${opRef(before[1].index)}) and at ${offset} (${opRef(shownBy.index)})`,
        [before[1], shownBy],
      );
  };
  for (const { end, message, offset } of log.sends)
    if (end !== null && offset !== null) place(offset, message, end);
  const allPolls = [...log.polls, ...(log.abortedPolls ?? [])];
  for (const { end, pairs } of allPolls)
    for (const [offset, message] of pairs) place(offset, message, end);
  checkMessages(log, report);
  checkSends(log, (message) => places.get(message)?.[0] ?? null, report);
  const offsets = [...placed.keys()].sort((a, b) => a - b);
  for (const poll of allPolls) checkOrder(poll, report);
  checkGaps(log, { offsets, placed }, report);
  return findings;
}

type Report = (anomaly: LogAnomaly, message: Text, ops: readonly Op[]) => void;

function checkMessages({ polls, sends }: LogHistory, report: Report): void {
  const sentAs = new Map(sends.map((send) => [send.message, send]));
  const reported = new Set<string>();
  for (const { end, invoke, pairs } of polls)
    for (const [, message] of pairs) {
      const send = sentAs.get(message);
      if (reported.has(message)) continue;
      if (send === undefined || send.invoke.index > end.index) {
        reported.add(message);
        report(
          "thin-air-read",
          text`the poll at ${opRef(end.index)} returned ${message}, which no client had sent`,
          [invoke, end],
        );
      } else if (send.outcome === "fail") {
        reported.add(message);
        report(
          "aborted-read",
          text`the poll at ${opRef(end.index)} returned ${message}, whose send (${opRef(send.invoke.index)}) failed`,
          [send.invoke, send.end ?? send.invoke, end],
        );
      }
    }
}

/** @param offsetOf gives the offset at which a poll returned a message, for sends that were acknowledged without one. */
function checkSends(
  { sends }: LogHistory,
  offsetOf: (message: string) => number | null,
  report: Report,
): void {
  const last = new Map<Op["process"], Send>();
  for (const each of sends) {
    const isUnplaced = each.outcome === "ok" && each.offset === null;
    const send = isUnplaced ? { ...each, offset: offsetOf(each.message) } : each;
    const { end, invoke, offset } = send;
    if (offset === null || end === null) continue;
    const before = last.get(invoke.process);
    last.set(invoke.process, send);
    if (before?.end && before.offset !== null && before.offset > offset)
      report(
        "nonmonotonic-send",
        text`process ${invoke.process} sent ${before.message} and got offset ${before.offset} (${opRef(before.end.index)}), then ${send.message} and got ${offset} (${opRef(end.index)})`,
        [before.end, invoke, end],
      );
  }
}

function checkOrder({ end, from, invoke, pairs }: Poll, report: Report): void {
  let previous = from - 1;
  for (const [offset] of pairs) {
    if (offset <= previous) {
      const instead =
        previous === from - 1 ? `but should start at ${from} or later` : `after ${previous}`;
      report(
        "nonmonotonic-poll",
        text`the poll at ${opRef(end.index)} returned offset ${offset}, ${instead}`,
        [invoke, end],
      );
      return;
    }
    previous = offset;
  }
}

interface Places {
  /** All known offsets, in ascending order. */
  readonly offsets: readonly number[];
  readonly placed: ReadonlyMap<number, Placed>;
}

/** Finds messages that polls skipped, or that lie beyond an empty poll after the settling period. */
function checkGaps(log: LogHistory, known: Places, report: Report): void {
  const { hasUnknownPolls, polls } = log;
  const unseen = new Set(unseenMessages(log).map(({ message }) => message));
  const reported = new Set<number>();
  // A node may return as few messages as it likes, so only a client's last poll marks the end of the log.
  const last = new Map(polls.map((poll) => [poll.invoke.process, poll]));
  for (const poll of polls) {
    const { end, from, invoke, isSettled, pairs } = poll;
    const had = new Set(pairs.map(([offset]) => offset));
    const isOver = isSettled && pairs.length === 0 && last.get(invoke.process) === poll;
    const until = isOver ? Number.POSITIVE_INFINITY : Math.max(-1, ...had);
    for (let at = countBelow(known.offsets, from); at < known.offsets.length; at++) {
      const offset = known.offsets[at] as number;
      if (offset >= until) break;
      if (had.has(offset) || reported.has(offset)) continue;
      reported.add(offset);
      const { message, shownBy } = known.placed.get(offset) as Placed;
      const isLost = unseen.has(message) && !hasUnknownPolls;
      const found = isOver ? "found no more messages" : `skipped to offset ${until}`;
      report(
        isLost ? "lost-write" : "poll-skip",
        text`${message} is at offset ${offset} (${opRef(shownBy.index)}), but the poll at ${opRef(end.index)} started at offset ${from} and ${found}${isLost ? "; no poll ever returned it" : ""}`,
        [shownBy, invoke, end],
      );
    }
  }
  for (const { explanation, offset, ops } of lostMessages(log))
    if (offset === null || !reported.has(offset)) report("lost-write", explanation, ops);
}
