import { type History, outcomeOf } from "../../core/history/history.ts";
import type { Op } from "../../core/history/op.ts";
import { unknownHere, wrongLine } from "../../core/history/wrong-line.ts";
import { Consumer, type ConsumerPoll } from "./consumer.ts";
import { lacksResult, sendsIn, TRANSACTIONS } from "./jepsen-operations.ts";
import {
  type LogHistory,
  type OffsetAndMessage,
  type Poll,
  type ReadThrough,
  type Send,
  settledAtNs,
} from "./log-history.ts";

/** These change no log and return no messages. */
const WITHOUT_EFFECT: readonly string[] = ["crash", "debug-topic-partitions"];

interface OpenLog {
  readonly sends: Send[];
  readonly polls: ConsumerPoll[];
  readonly abortedPolls: Poll[];
  hasUnknownPolls: boolean;
}

/**
 * The logs of a history in the format of Jepsen's and Maelstrom's `kafka` workloads.
 * @throws UsageError for unknown operations, malformed values and messages that are not unique.
 */
export function jepsenLogHistories(history: History): readonly LogHistory[] {
  const logs = new Map<string, OpenLog>();
  const logOf = (key: string): OpenLog => {
    const log = logs.get(key) ?? { sends: [], polls: [], abortedPolls: [], hasUnknownPolls: false };
    logs.set(key, log);
    return log;
  };
  // The sends come first, so that a poll without a result finds all logs.
  for (const operation of history.operations) {
    const { completion: end, invoke } = operation;
    if (TRANSACTIONS.includes(invoke.f))
      for (const { key, ...sent } of sendsIn(operation))
        logOf(key).sends.push({ ...sent, invoke, end, outcome: outcomeOf(operation) });
  }
  // Jepsen omits an empty rebalance log, and its text files omit all of them.
  const logsRebalances = history.ops.some(({ rebalanceLog }) => rebalanceLog !== undefined);
  const consumers = new Map<Op["process"], Consumer>();
  for (const operation of history.operations) {
    const { completion: end, invoke } = operation;
    const outcome = outcomeOf(operation);
    const consumer = consumers.get(invoke.process) ?? new Consumer(logsRebalances);
    consumers.set(invoke.process, consumer);
    if (TRANSACTIONS.includes(invoke.f)) {
      for (const poll of end === null ? [] : consumer.follow(invoke, end))
        logOf(poll.key)[outcome === "ok" ? "polls" : "abortedPolls"].push(poll);
      if (end?.type === "ok" && lacksResult(invoke, end))
        for (const [key, log] of logs) log.hasUnknownPolls ||= consumer.mayPoll(key);
    } else if (invoke.f === "assign" || invoke.f === "subscribe") consumer.reassign(operation);
    else if (!WITHOUT_EFFECT.includes(invoke.f))
      throw unknownHere(
        invoke,
        "A Kafka history has the operations send, poll, txn, assign, subscribe, crash and debug-topic-partitions.",
      );
    // After a crash or a timeout, a process that continues may have a new consumer.
    if (invoke.f === "crash" || (outcome === "info" && invoke.f !== "send"))
      consumer.forgetPositions();
  }
  const visible = visibleTransactions(logs.values());
  const settledNs = settledAtNs(history);
  return [...logs].map(([key, log]) => ({
    ...log,
    key,
    sends: uniqueSends(key, log.sends).map((send) => {
      const partlySeenBy = visible.get(send.invoke);
      if (partlySeenBy !== undefined) return { ...send, partlySeenBy };
      // An aborted message has an offset too, which consumers skip.
      return send.outcome === "ok" ? send : { ...send, offset: null };
    }),
    polls: withRestarts(log.polls),
    readsThrough: readsThrough(key, log, [...consumers.values()], settledNs),
  }));
}

/** The first poll after an assign may start again at the beginning of the log. */
function withRestarts(polls: OpenLog["polls"]): readonly Poll[] {
  const firstOf = ({ pairs }: Poll) => pairs[0]?.[0] ?? 0;
  const lowest = polls.reduce((low, poll) => Math.min(low, firstOf(poll)), Infinity);
  return polls.map((poll) =>
    poll.mayRestart && firstOf(poll) === lowest ? { ...poll, from: lowest } : poll,
  );
}

/** The first poll that returned a message of each indeterminate transaction, by the transaction's invocation. */
function visibleTransactions(logs: Iterable<OpenLog>): ReadonlyMap<Op, Op> {
  const visible = new Map<Op, Op>();
  for (const { polls, sends } of logs) {
    const indeterminate = sends.filter(({ outcome }) => outcome === "info");
    const senders = new Map(indeterminate.map(({ invoke, message }) => [message, invoke]));
    for (const { end, pairs } of polls)
      for (const [, message] of pairs) {
        const sender = senders.get(message);
        if (sender && end.index < (visible.get(sender)?.index ?? Infinity))
          visible.set(sender, end);
      }
  }
  return visible;
}

/** A message may be sent again after a failure. Any other repetition would look like a duplicate made by the system. */
function uniqueSends(key: string, sends: readonly Send[]): readonly Send[] {
  const possible = new Set<string>();
  for (const { invoke, message, outcome } of sends) {
    if (outcome === "fail") continue;
    if (possible.has(message))
      throw wrongLine(
        invoke,
        `the message ${message} is sent to key ${key} a second time`,
        "The checker identifies a message by its value. Send each value to a key only once.",
      );
    possible.add(message);
  }
  return sends.filter(({ message, outcome }) => outcome !== "fail" || !possible.has(message));
}

/** The polls that got furthest: those that reached the end of the log, and those that returned the highest offset. */
function readsThrough(
  key: string,
  { hasUnknownPolls, polls }: OpenLog,
  consumers: readonly Consumer[],
  settledNs: number,
): readonly ReadThrough[] {
  const highest = highestPolled(polls);
  const highestFromStart = highestPolled(polls.filter(({ isFromStart }) => isFromStart));
  const ends = consumers.flatMap((consumer) => {
    const poll = consumer.emptyLastPoll(key, settledNs);
    if (poll === null) return [];
    const { end, invoke, position } = poll;
    // An empty poll that stops short of what others have read is no full read.
    const isFromStart = position?.isFromStart === true && position.next > (highest?.last[0] ?? -1);
    const from = hasUnknownPolls ? (position?.next ?? Infinity) : -Infinity;
    return { invoke, end, from, isFromStart, last: null };
  });
  return [...ends, hasUnknownPolls ? null : highest, highestFromStart].filter((it) => it !== null);
}

function highestPolled(polls: readonly ConsumerPoll[]) {
  let highest: (ReadThrough & { readonly last: OffsetAndMessage }) | null = null;
  for (const { end, invoke, isFromStart, pairs } of polls)
    for (const last of pairs)
      if (highest === null || last[0] > highest.last[0])
        highest = { invoke, end, from: -Infinity, isFromStart, last };
  return highest;
}
