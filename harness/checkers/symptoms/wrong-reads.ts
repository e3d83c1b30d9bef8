// Tells the ways apart in which a register is not linearizable.

import { UsageError } from "../../core/errors.ts";
import { faultRecords } from "../../core/faults/faults.ts";
import { needsOf, RESTART } from "../../core/faults/needs.ts";
import { finalPhaseIndex } from "../../core/history/final-phase.ts";
import { History, type Operation, outcomeOf } from "../../core/history/history.ts";
import { notedLines } from "../../core/history/notes.ts";
import { canonicalJson, type Json } from "../../core/values/json.ts";
import {
  LOST,
  REPLICAS,
  STALE,
  STALE_COPY,
  WRONG_SCAN,
} from "../../core/verdicts/finding-names.ts";
import type { Finding } from "../../core/verdicts/verdict.ts";
import { onSingleKeys, SCANS, type SingleKeyOp } from "../linearizability/scans.ts";

const OF_REGISTERS = ["read", "write", "cas", "delete"];
const MISSING = canonicalJson(null);

/** What may have gone wrong, with the likeliest first. Empty unless the finding is about one register. */
export function waysOf({ key, ops, placement }: Finding, history: History): readonly string[] {
  const isNamed = ({ completion, invoke }: Operation): boolean =>
    ops.includes(invoke.index) || ops.includes(completion?.index ?? -1);
  const own = onKey(key, history.operations.filter(isNamed), history);
  const named = own.filter(isNamed);
  const wrong =
    named.find((it) => isOvertaken(it, named)) ??
    named.find(({ invoke }) => invoke.index === placement?.stuck) ??
    named.findLast((it) => seenBy(it) !== undefined) ??
    named.at(-1);
  if (!wrong || !named.every(({ invoke }) => OF_REGISTERS.includes(invoke.f))) return [];
  const value = seenBy(wrong);
  // A read of a collection returns what no single write wrote.
  if (/^[[{]/.test(value ?? "")) return [];
  const writers = own.filter((it) => writtenBy(it) === value);
  if (value !== undefined && value !== MISSING && writers.every((it) => outcomeOf(it) === "fail"))
    return [writers.length > 0 ? "failed write is visible" : "value was never written"];
  const ways = waysToMiss(wrong, own, history);
  if (!named.some(isScan)) return ways;
  const isCalm = ways[0] !== LOST && isScan(wrong) && !isFromFollower(wrong, wrong, history);
  return isCalm ? [WRONG_SCAN, ...ways] : [...ways, WRONG_SCAN];
}

/** Whether the last operation that had ended before this one left another value. */
function isOvertaken(it: Operation, all: readonly Operation[]): boolean {
  const last = all.findLast(
    ({ completion }) => completion?.type === "ok" && completion.index < it.invoke.index,
  );
  const isConcurrent = (other: Operation) =>
    writtenBy(other) === seenBy(it) && other.invoke.index > (last?.invoke.index ?? 0);
  return Boolean(last && seenBy(it) && stateAfter(last) !== seenBy(it) && !all.some(isConcurrent));
}

/** Other workloads of the run may have keys that no scan can cover. */
function onKey(key: Json | undefined, named: readonly Operation[], history: History) {
  const wanted = key ?? named[0]?.invoke.key;
  const covers = ({ f, key: own }: SingleKeyOp): boolean =>
    own === wanted ||
    (SCANS.includes(f) && typeof wanted === "string" && wanted.startsWith(String(own)));
  const lines = history.operations
    .filter(({ invoke }) => covers(invoke))
    .flatMap(({ completion, invoke }) => (completion ? [invoke, completion] : [invoke]))
    .sort((a, b) => a.index - b.index);
  try {
    const { operations } = onSingleKeys(new History(lines, history.facts), null);
    return operations.filter(({ invoke }) => invoke.key === wanted);
  } catch (thrown) {
    // A user's own model can have scans of another form.
    if (thrown instanceof UsageError) return [];
    throw thrown;
  }
}

/** A write that is seen again was not lost. Mostly, a later write hides which it was. */
function waysToMiss(wrong: Operation, own: readonly Operation[], history: History) {
  const good = own.findLast(
    (it) =>
      it.completion?.type === "ok" &&
      it.completion.index < wrong.invoke.index &&
      stateAfter(it) !== seenBy(wrong),
  );
  if (!good) return [STALE, STALE_COPY, LOST];
  const isOnOneNode = good.completion?.node === wrong.completion?.node;
  const stale = isOnOneNode ? STALE : STALE_COPY;
  const later = own.filter(({ invoke }) => invoke.index > wrong.invoke.index);
  // Deletes all write the same value, and a replica can miss one without missing any other write.
  const isDelete = stateAfter(good) === MISSING;
  const returns = !isDelete && later.some((it) => seenBy(it) === stateAfter(good));
  if (returns || (!isDelete && !isOnOneNode && isFromFollower(wrong, good, history)))
    return [stale];
  const last = [wrong, ...later].findLast((it) => seenBy(it) !== undefined) ?? wrong;
  // If the two writes overlapped, the last value may be right, and an earlier read wrong.
  const [old, lost] = [seenBy(wrong), stateAfter(good)].map((value) =>
    own.findLast((it) => writtenBy(it) === value && it.invoke.index < wrong.invoke.index),
  );
  const isOlder = (old?.completion?.index ?? -1) < (lost?.invoke.index ?? 0);
  const stays =
    isOlder &&
    !isScan(last) &&
    last.invoke.index > finalPhaseIndex(history) &&
    seenBy(last) === seenBy(wrong);
  const likely = restartsBetween(good, wrong, history) ? [LOST, stale] : [stale, LOST];
  return [...(stays ? [LOST] : likely), ...(isDelete && !isOnOneNode ? [REPLICAS] : [])];
}

/** Whether one other node led all the time since the write, so that no election can have lost it. */
function isFromFollower(wrong: Operation, good: Operation, history: History): boolean {
  const { index, node } = wrong.completion ?? wrong.invoke;
  const { note, op } =
    notedLines(history).findLast((it) => it.note.note === "leader" && it.op.index < index) ?? {};
  if (!op || note?.note !== "leader" || note.node === node) return false;
  // A new leader is noted a little late, so the node may lead already.
  const next = notedLines(history).find((it) => it.note.note === "leader" && it.op.index > index);
  const isAboutToLead = next && "node" in next.note && next.note.node === node;
  const hasLed = op.index < good.invoke.index || good.completion?.node === note.node;
  return hasLed && !isAboutToLead && !restartsBetween(good, wrong, history);
}

function restartsBetween(good: Operation, wrong: Operation, history: History): boolean {
  const [from, until] = [good.invoke.index, (wrong.completion ?? wrong.invoke).index];
  return faultRecords(history).some(
    ({ op, record }) =>
      from < op.index &&
      op.index < until &&
      record.nodes.length > 0 &&
      needsOf(record).includes(RESTART),
  );
}

function isScan({ invoke }: Operation): boolean {
  return SCANS.includes((invoke as SingleKeyOp).recordedAs ?? "");
}

function stateAfter(it: Operation): string | undefined {
  return writtenBy(it) ?? seenBy(it);
}

function seenBy({ completion, invoke: { f, value } }: Operation): string | undefined {
  if (completion?.type !== "ok") return undefined;
  if (f === "read") return canonicalJson(completion.value);
  return f === "cas" && Array.isArray(value) ? canonicalJson(value[0] ?? null) : undefined;
}

function writtenBy({ invoke: { f, value } }: Operation): string | undefined {
  if (f === "cas" && Array.isArray(value)) return canonicalJson(value[1] ?? null);
  return f === "delete" ? MISSING : f === "write" ? canonicalJson(value) : undefined;
}
