import { type History, type Operation, outcomeOf } from "../../core/history/history.ts";
import type { Op } from "../../core/history/op.ts";
import { unknownHere, wrongLine } from "../../core/history/wrong-line.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import { pairsOf } from "../../core/values/exact.ts";
import { canonicalJson, type Json } from "../../core/values/json.ts";
import { healedAtNs } from "../consistency/convergence/settling.ts";

/** How long after the last send and the last fault a poll may still miss what was sent. */
export const SETTLE_MS = 5_000;

/** The operations that append to logs. */
const SENDING: readonly string[] = ["send", "txn", "transaction"];

/** The send of one message, and its outcome. */
export interface Send {
  readonly message: string;
  readonly invoke: Op;
  readonly end: Op | null;
  readonly outcome: "ok" | "fail" | "info";
  /** Null if the offset is unknown. */
  readonly offset: number | null;
  /** For an indeterminate transaction: a poll that returned one of its messages, and so shows that it committed. */
  readonly partlySeenBy?: Op;
}

/** The messages that one poll returned for one log. */
export interface Poll {
  readonly invoke: Op;
  readonly end: Op;
  /** The offset at which the poll started. */
  readonly from: number;
  readonly pairs: readonly OffsetAndMessage[];
  readonly isSettled: boolean;
}

export type OffsetAndMessage = readonly [offset: number, message: string];

/** Some poll must have returned each committed message from the offset `from` up to where this poll got. */
export interface ReadThrough {
  readonly invoke: Op;
  readonly end: Op;
  readonly from: number;
  /** Null if the poll reached the end of the log. */
  readonly last: OffsetAndMessage | null;
  /** Whether one consumer read all of the log up to there. */
  readonly isFromStart: boolean;
}

export interface LogHistory {
  readonly key: string;
  readonly sends: readonly Send[];
  readonly polls: readonly Poll[];
  /** Polls of transactions that failed or are indeterminate. They show offsets, but do not count as delivery. */
  readonly abortedPolls?: readonly Poll[];
  /** Whether a poll without a result may have returned some of the messages. */
  readonly hasUnknownPolls?: boolean;
  /** Only for histories whose polls do not record their start. */
  readonly readsThrough?: readonly ReadThrough[];
}

/**
 * The logs of a history that Faultline's own workload recorded.
 * @throws UsageError for unknown operations and malformed values.
 */
export function logHistories(history: History): readonly LogHistory[] {
  const logs = new Map<string, { sends: Send[]; polls: Poll[] }>();
  const log = (key: string) => {
    const known = logs.get(key) ?? { sends: [], polls: [] };
    logs.set(key, known);
    return known;
  };
  const settledNs = settledAtNs(history);
  for (const operation of history.operations) {
    const { invoke, completion: end } = operation;
    if (invoke.f === "send") log(String(invoke.key)).sends.push(sendOf(operation));
    else if (invoke.f === "poll" && end?.type === "ok") {
      for (const { key, ...polled } of polledIn(end))
        log(key).polls.push({ invoke, end, ...polled, isSettled: invoke.time >= settledNs });
    } else if (invoke.f !== "poll" && invoke.f !== "assign") {
      throw unknownHere(invoke, "Logs have the operations send, poll and assign.");
    }
  }
  return [...logs].map(([key, { polls, sends }]) => ({ key, polls, sends }));
}

/** From this time on, a poll that returns nothing has reached the end of its logs. */
export function settledAtNs(history: History): number {
  const lastSendNs = history.operations.reduce(
    (last, { invoke, completion }) =>
      SENDING.includes(invoke.f) ? Math.max(last, (completion ?? invoke).time) : last,
    0,
  );
  return Math.max(healedAtNs(history), lastSendNs) + SETTLE_MS * NS_PER_MS;
}

function sendOf(operation: Operation): Send {
  const { invoke, completion: end } = operation;
  const outcome = outcomeOf(operation);
  const send = { message: canonicalJson(invoke.value), invoke, end, outcome };
  if (end?.type !== "ok") return { ...send, offset: null };
  const offset = Array.isArray(end.value) ? end.value[0] : null;
  if (isOffset(offset)) return { ...send, offset };
  const hint =
    "A send has a key and returns [offset, message], or its value is a list such as [[:send key message]].";
  throw wrongLine(end, `a send returned ${canonicalJson(end.value).slice(0, 100)}`, hint);
}

/** The messages in the completion of a poll, by log. @throws UsageError if its value is malformed. */
export function polledIn(
  end: Op,
): readonly (Pick<Poll, "from" | "pairs"> & { readonly key: string })[] {
  const malformed = () =>
    wrongLine(
      end,
      `a poll returned ${canonicalJson(end.value).slice(0, 100)}`,
      'A poll returns its start offsets and its messages, {"from":{"k":3},"msgs":{"k":[[3,"a"]]}}, or it is invoked with the value [[:poll]].',
    );
  const fields = new Map(pairsOf(end.value));
  const [starts, messages] = ["from", "msgs"].map((name) => pairsOf(fields.get(name) ?? null));
  if (!starts || !messages) throw malformed();
  const byKey = new Map(messages);
  return starts.map(([key, from]) => {
    const pairs = messagesIn(byKey.get(key) ?? []);
    if (pairs === null || !isOffset(from)) throw malformed();
    return { key: String(key), from, pairs };
  });
}

/** Null if the value is not a list of `[offset, message]`. */
export function messagesIn(value: Json): readonly OffsetAndMessage[] | null {
  const isPair = (pair: Json) => Array.isArray(pair) && pair.length === 2 && isOffset(pair[0]);
  if (!Array.isArray(value) || !value.every(isPair)) return null;
  return value.map(([offset, message]) => [offset, canonicalJson(message)]);
}

export function isOffset(value: unknown): value is number {
  return Number.isInteger(value);
}
