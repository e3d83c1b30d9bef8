import type { History, Operation } from "../../core/history/history.ts";
import type { Op } from "../../core/history/op.ts";
import { wrongLine } from "../../core/history/wrong-line.ts";
import { elementsOf, pairsOf, wordOf } from "../../core/values/exact.ts";
import { canonicalJson, type Json, jsonEqual } from "../../core/values/json.ts";
import { isOffset, messagesIn, type OffsetAndMessage } from "./log-history.ts";

/** Operations whose value is a list of micro-operations. */
export const TRANSACTIONS: readonly string[] = ["send", "poll", "txn"];

/** One `[:send key message]`. */
export interface SentMessage {
  readonly key: string;
  readonly message: string;
  /** Null if the completion has none. */
  readonly offset: number | null;
}

/** The messages that one `[:poll {key [[offset message] ...]}]` returned for one key. */
export interface Batch {
  readonly key: string;
  readonly pairs: readonly OffsetAndMessage[];
}

const SHAPES =
  "The value is a list of [:send key message] and [:poll]. In a completion, these become [:send key [offset message]] and [:poll {key [[offset message] ...]}].";

/** Faultline's own sends have a `key`, and its polls are invoked without a value. */
export function hasJepsenShape({ operations }: History): boolean {
  return operations.some(
    ({ invoke: { f, key, value } }) =>
      f === "subscribe" || (TRANSACTIONS.includes(f) && key === undefined && Array.isArray(value)),
  );
}

/** @throws UsageError if the operation is malformed, or if its completion reports other sends than its invocation. */
export function sendsIn({ completion, invoke }: Operation): readonly SentMessage[] {
  const requests = microOperations(invoke, "send");
  const results = completion === null ? [] : microOperations(completion, "send");
  if (completion !== null && results.length > requests.length) throw otherSends(completion);
  return requests.map(([, key = null, message = null], at) => {
    const sent = { key: keyName(key), message: canonicalJson(message), offset: null };
    const [, resultKey = key, result = message] = results[at] ?? [];
    if (completion === null) return sent;
    if (keyName(resultKey) !== sent.key) throw otherSends(completion);
    if (jsonEqual(result, message)) return sent;
    const [offset, echoed] = Array.isArray(result) && result.length === 2 ? result : [];
    if (offset !== null && !isOffset(offset)) throw malformed(completion, result);
    if (!jsonEqual(echoed, message)) throw otherSends(completion);
    return { ...sent, offset };
  });
}

/** @throws UsageError if the completion is malformed. */
export function batchesIn(completion: Op): readonly Batch[] {
  return microOperations(completion, "poll").flatMap(([, result = null]) => {
    const byKey = result === null ? [] : pairsOf(result);
    if (byKey === null) throw malformed(completion, result);
    return byKey.flatMap(([key, messages]) => {
      const pairs = messagesIn(messages);
      if (pairs === null) throw malformed(completion, messages);
      return pairs.length === 0 ? [] : [{ key: keyName(key), pairs }];
    });
  });
}

/** Whether the completion omits what one of the operation's polls returned. An empty result is `{}`. */
export function lacksResult(invoke: Op, completion: Op): boolean {
  const pollCount = microOperations(invoke, "poll").length || Number(invoke.f === "poll");
  const results = microOperations(completion, "poll").map(([, result = null]) => result);
  return results.length < pollCount || results.includes(null);
}

/** A rebalance log is a list of `{:keys [...]}`. One in another form may concern any key. */
export function isRebalanced(key: string, { rebalanceLog = [] }: Op): boolean {
  const concernsKey = (event: Json) => {
    const keys = elementsOf(new Map(pairsOf(event)).get("keys") ?? null);
    return keys?.map(keyName).includes(key) ?? true;
  };
  return elementsOf(rebalanceLog)?.some(concernsKey) ?? true;
}

/** The keys of an `assign` or `subscribe`. */
export function keysIn(invoke: Op): ReadonlySet<string> {
  const keys = invoke.value === null ? [] : elementsOf(invoke.value);
  if (keys !== null) return new Set(keys.map(keyName));
  const what = `'${invoke.f}' has the value ${canonicalJson(invoke.value).slice(0, 100)}`;
  throw wrongLine(invoke, what, "The value must be a list of keys, such as [0 1].");
}

function microOperations(op: Op, name: "send" | "poll"): readonly (readonly Json[])[] {
  const isOmitted =
    op.value === null && (op.f === "poll" || op.type === "fail" || op.type === "info");
  if (isOmitted) return [];
  if (!Array.isArray(op.value)) throw malformed(op, op.value);
  return op.value.filter((part) => {
    const found = Array.isArray(part) ? wordOf(part[0] as Json) : null;
    const isKnown = found === "send" ? part.length === 3 : found === "poll" && part.length <= 2;
    if (!isKnown) throw malformed(op, part);
    return found === name;
  });
}

/** JSON turns the key 7 into "7" in the result of a poll, but not in a send. */
function keyName(key: Json): string {
  return typeof key === "string" ? wordOf(key) : canonicalJson(key);
}

function malformed(op: Op, part: Json): Error {
  return wrongLine(op, `cannot read ${canonicalJson(part).slice(0, 100)} in '${op.f}'`, SHAPES);
}

function otherSends(completion: Op): Error {
  const what = `the sends in ${canonicalJson(completion.value).slice(0, 100)} differ from those of the invocation`;
  return wrongLine(completion, what, SHAPES);
}
