import { type History, type Operation, outcomeOf } from "../../core/history/history.ts";
import type { Op } from "../../core/history/op.ts";
import { unknownHere, wrongLine } from "../../core/history/wrong-line.ts";
import { type Batch, batchesIn, keysIn, sendsIn, TRANSACTIONS } from "./jepsen-operations.ts";
import {
  type LogHistory,
  type Poll,
  type ReadThrough,
  type Send,
  settledAtNs,
} from "./log-history.ts";

/** These change no log and return no messages. */
const WITHOUT_EFFECT: readonly string[] = ["crash", "debug-topic-partitions"];

/** What the history shows about the consumer of one process. */
interface Consumer {
  /** Whether a rebalance may move it at any time. */
  isSubscribed: boolean;
  keys: ReadonlySet<string>;
  /** The next offset by key, where it is known. */
  readonly positions: Map<string, number>;
  /** Keys that were assigned again since their last message. That assign may have been a seek to the beginning. */
  readonly reassigned: Set<string>;
  /** Its last operation, if that was a successful poll. */
  lastPoll: { readonly invoke: Op; readonly end: Op; readonly batches: readonly Batch[] } | null;
}

interface OpenLog {
  readonly sends: Send[];
  readonly polls: (Poll & { readonly mayRestart: boolean })[];
  readonly abortedPolls: Poll[];
}

/**
 * The logs of a history in the format of Jepsen's and Maelstrom's `kafka` workloads. Polls do not record where they started, so
 * this follows the position of each consumer.
 * @throws UsageError for unknown operations, malformed values and messages that are not unique.
 */
export function jepsenLogHistories(history: History): readonly LogHistory[] {
  const logs = new Map<string, OpenLog>();
  const logOf = (key: string): OpenLog => {
    const log = logs.get(key) ?? { sends: [], polls: [], abortedPolls: [] };
    logs.set(key, log);
    return log;
  };
  const consumers = new Map<Op["process"], Consumer>();
  for (const operation of history.operations) {
    const { completion: end, invoke } = operation;
    const outcome = outcomeOf(operation);
    const consumer = consumers.get(invoke.process) ?? newConsumer();
    consumers.set(invoke.process, consumer);
    if (TRANSACTIONS.includes(invoke.f)) {
      for (const { key, ...sent } of sendsIn(operation))
        logOf(key).sends.push({ ...sent, invoke, end, outcome });
      if (end !== null) followPolls(consumer, invoke, end, logOf);
    } else if (invoke.f === "assign" || invoke.f === "subscribe") reassign(consumer, operation);
    else if (!WITHOUT_EFFECT.includes(invoke.f))
      throw unknownHere(
        invoke,
        "A Kafka history has the operations send, poll, txn, assign, subscribe, crash and debug-topic-partitions.",
      );
    // After a crash or a timeout, a process that continues may have a new consumer.
    if (invoke.f === "crash" || (outcome === "info" && invoke.f !== "send"))
      consumer.positions.clear();
  }
  const visible = visibleTransactions(logs.values());
  const settledNs = settledAtNs(history);
  const drained = [...consumers.values()].filter(
    ({ isSubscribed, lastPoll }) => !isSubscribed && (lastPoll?.invoke.time ?? -1) >= settledNs,
  );
  return [...logs].map(([key, log]) => ({
    key,
    sends: uniqueSends(key, log.sends).map((send) =>
      send.outcome === "ok" || visible.has(send.invoke) ? send : { ...send, offset: null },
    ),
    polls: withRestarts(log.polls),
    abortedPolls: log.abortedPolls,
    readThrough: endOfLog(key, drained) ?? highestPolled(log.polls),
  }));
}

function newConsumer(): Consumer {
  const known = { positions: new Map<string, number>(), reassigned: new Set<string>() };
  return { isSubscribed: false, keys: new Set(), lastPoll: null, ...known };
}

/** A consumer keeps its position in the keys that stay assigned to it. */
function reassign(consumer: Consumer, operation: Operation): void {
  const { invoke } = operation;
  const keys = keysIn(invoke);
  if (outcomeOf(operation) === "fail") return;
  consumer.isSubscribed = invoke.f === "subscribe";
  consumer.keys = keys;
  consumer.lastPoll = null;
  for (const key of consumer.positions.keys())
    if (consumer.isSubscribed || !keys.has(key)) consumer.positions.delete(key);
    else consumer.reassigned.add(key);
}

function followPolls(
  consumer: Consumer,
  invoke: Op,
  end: Op,
  logOf: (key: string) => OpenLog,
): void {
  const { isSubscribed, positions, reassigned } = consumer;
  const batches = batchesIn(end);
  const isOk = end.type === "ok";
  consumer.lastPoll = isOk && invoke.f === "poll" ? { invoke, end, batches } : null;
  for (const { key, pairs } of batches) {
    const first = pairs[0]?.[0] ?? 0;
    const poll = { invoke, end, pairs, from: positions.get(key) ?? first, isSettled: false };
    if (isOk) logOf(key).polls.push({ ...poll, mayRestart: reassigned.delete(key) });
    else logOf(key).abortedPolls.push({ ...poll, from: first });
    // After an abort, a client may or may not rewind.
    if (isOk && !isSubscribed) positions.set(key, (pairs.at(-1)?.[0] ?? 0) + 1);
    else positions.delete(key);
  }
}

/** The first poll after an assign may start again at the beginning of the log. */
function withRestarts(polls: OpenLog["polls"]): readonly Poll[] {
  const firstOf = ({ pairs }: Poll) => pairs[0]?.[0] ?? 0;
  const lowest = polls.reduce((low, poll) => Math.min(low, firstOf(poll)), Infinity);
  return polls.map((poll) =>
    poll.mayRestart && firstOf(poll) === lowest ? { ...poll, from: lowest } : poll,
  );
}

/** Invocations of indeterminate transactions that must have committed, because a poll returned one of their messages. */
function visibleTransactions(logs: Iterable<OpenLog>): ReadonlySet<Op> {
  const visible = new Set<Op>();
  for (const { polls, sends } of logs) {
    const seen = new Set(polls.flatMap(({ pairs }) => pairs.map(([, message]) => message)));
    for (const { invoke, message, outcome } of sends)
      if (outcome === "info" && seen.has(message)) visible.add(invoke);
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

/** A consumer of the key whose last poll, long after the last send, returned nothing for it. */
function endOfLog(key: string, drained: readonly Consumer[]): ReadThrough | null {
  for (const { keys, lastPoll } of drained)
    if (lastPoll !== null && keys.has(key) && lastPoll.batches.every((one) => one.key !== key))
      return { invoke: lastPoll.invoke, end: lastPoll.end, offset: Number.POSITIVE_INFINITY };
  return null;
}

function highestPolled(polls: readonly Poll[]): ReadThrough | null {
  let highest: ReadThrough | null = null;
  for (const { end, invoke, pairs } of polls)
    for (const [offset] of pairs)
      if (highest === null || offset > highest.offset) highest = { invoke, end, offset };
  return highest;
}
