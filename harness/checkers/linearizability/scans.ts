import { requireHeap } from "../../core/heap.ts";
import { History, OPERATION_HEAP_BYTES, type Operation } from "../../core/history/history.ts";
import { errorName, type Op } from "../../core/history/op.ts";
import { wrongLine } from "../../core/history/wrong-line.ts";
import { elementsOf, pairsOf } from "../../core/values/exact.ts";
import { canonicalJson, isPair, type Json, jsonEqual } from "../../core/values/json.ts";
import { viewForInitial } from "./register-rows.ts";
import { deletedValue } from "./translate.ts";
import { hasCreated } from "./write-results.ts";

export const SCANS: readonly string[] = ["scan", "range"];
const BOUND_FIELD = /^field ".*(?:limit|offset|cursor|range.?end|end.?key|max.?keys|\bto)"$/i;

/** `recordedAs` is the `f` of the line that this one stands for. */
export type SingleKeyOp = Op & { readonly recordedAs?: string };

/**
 * Turns each create into a cas of a missing key, and each scan into concurrent reads of all keys with its prefix. Those
 * reads are adjacent and share the scan's indexes, and the first has its process. Memoized.
 * @throws UsageError for a malformed scan.
 */
export const onSingleKeys = viewForInitial((history, initial) => {
  const has = (names: readonly string[]) => names.some((it) => history.lines.fNames.includes(it));
  if (!has([...SCANS, "create"])) return history;
  const missing = deletedValue(history, initial);
  const read = has(["get", "put", "append"]) ? "get" : "read";
  const processCount = history.ops.reduce((most, it) => Math.max(most, +it.process || 0), 0) + 1;
  const replaced = new Map<Op, readonly SingleKeyOp[]>();
  for (const { completion, invoke } of history.operations) {
    if (invoke.f !== "create") continue;
    const cas = { f: "cas", recordedAs: invoke.f, value: [missing, invoke.value] };
    replaced.set(invoke, [{ ...invoke, ...cas }]);
    if (completion) replaced.set(completion, [{ ...endOfCreate(invoke, completion), ...cas }]);
  }
  const scans = scansIn(history);
  const keys = keysByPrefix(history, scans);
  const count = scans.reduce((sum, it) => sum + (keys.get(it.prefix)?.length ?? 0), 0);
  requireHeap(count * OPERATION_HEAP_BYTES, `Checking ${count} reads of scans`);
  for (const { completion, found, invoke, prefix } of scans) {
    const covered = [...new Set([...(keys.get(prefix) ?? []), ...found.keys()])];
    for (const line of [invoke, completion]) {
      const reads = covered.map((key, at) => ({
        ...line,
        process: Number(line.process) + at * processCount,
        f: read,
        recordedAs: line.f,
        // No client has written this name, so every model rejects the read.
        key: key.startsWith(prefix) ? key : `${key} (outside the prefix ${prefix})`,
        value: line === invoke ? null : (found.get(key) ?? missing),
      }));
      replaced.set(line, reads);
    }
  }
  const ops = history.ops.flatMap(
    (op) => replaced.get(op) ?? (SCANS.includes(op.f) ? { ...op, f: read } : op),
  );
  return new History(ops, history.facts);
});

/** Scans with a limit or with other bounds would look like violations. @throws UsageError */
export function refuseOtherScans(history: History): void {
  const bound = history.facts.setAside.find(({ what }) => BOUND_FIELD.test(what));
  for (const { completion, found, prefix } of scansIn(history)) {
    if (bound)
      throw wrongLine(
        completion,
        `the file has the ${bound.what}, so this ${completion.f} may not cover its whole prefix`,
        "Remove the scans that have a limit or an end. If the field is neither, add --field ignore=NAME.",
      );
    const stray = [...found.keys()].find((key) => !key.startsWith(prefix));
    if (stray === undefined) continue;
    throw wrongLine(
      completion,
      `the ${completion.f} of the prefix "${prefix}" returned the key "${stray}"`,
      "Record whole keys, and only scans of a prefix. If you did, the store returned a wrong key.",
    );
  }
}

function endOfCreate(invoke: Op, end: Op): Op {
  const isRefused =
    end.type === "ok"
      ? hasCreated({ invoke, completion: end }) === false
      : end.type === "fail" && errorName(end) === "key-already-exists";
  return isRefused ? { ...end, type: "fail", error: "precondition-failed" } : end;
}

interface Scan extends Operation {
  readonly completion: Op;
  readonly prefix: string;
  readonly found: ReadonlyMap<string, Json>;
}

/** The successful scans. */
function scansIn(history: History): readonly Scan[] {
  const all = history.operationsWhere((row) => SCANS.includes(history.columns.f(row)));
  return all.flatMap(({ completion, invoke }) =>
    completion?.type === "ok"
      ? { invoke, completion, prefix: prefixOf(invoke, completion), found: entriesOf(completion) }
      : [],
  );
}

/** A file with one record for each operation can repeat the result as the argument. */
function prefixOf(invoke: Op, end: Op): string {
  const { f, key = null, value } = invoke;
  if (typeof key === "string" && (value === null || jsonEqual(value, end.value))) return key;
  throw wrongLine(
    invoke,
    `a ${f} has the key ${canonicalJson(key)} and the argument ${canonicalJson(value)}`,
    'Give the prefix as its key, or "" for all keys, and no argument. Limits and other bounds cannot be checked.',
  );
}

/** Go writes an empty map as null. */
function entriesOf(end: Op): ReadonlyMap<string, Json> {
  const pairs = end.value === null ? [] : (elementsOf(end.value) ?? pairsOf(end.value));
  const entries = new Map<string, Json>();
  for (const pair of pairs ?? [])
    if (isPair(pair) && typeof pair[0] === "string") entries.set(pair[0], pair[1]);
  if (entries.size === pairs?.length) return entries;
  throw wrongLine(
    end,
    `a ${end.f} returned ${canonicalJson(end.value).slice(0, 100)}`,
    'Its result must have each key once, as in {"a/1": 5} or [["a/1", 5]].',
  );
}

function keysByPrefix({ operations }: History, scans: readonly Scan[]) {
  const keys = new Set(scans.flatMap(({ found }) => [...found.keys()]));
  for (const { invoke } of scans.length > 0 ? operations : []) {
    const { f, key = null } = invoke;
    if (SCANS.includes(f)) continue;
    if (typeof key !== "string")
      throw wrongLine(
        invoke,
        `the key ${canonicalJson(key)} is not a string`,
        "A history with scans needs strings as keys.",
      );
    keys.add(key);
  }
  const byPrefix = new Map(scans.map(({ prefix }): [string, string[]] => [prefix, []]));
  for (const key of [...keys].sort())
    for (let end = 0; end <= key.length; end++) byPrefix.get(key.slice(0, end))?.push(key);
  return byPrefix;
}
