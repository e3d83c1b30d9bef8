import type { History } from "../../harness/core/history/history.ts";
import type { Json } from "../../harness/core/values/json.ts";
import {
  clients,
  eachThread,
  emit,
  type Generator,
  independentConcurrent,
  inTurn,
  mapOps,
  type OpTemplate,
  untilOk,
} from "../../harness/generator/index.ts";

/** A final read covers at least this many keys, so that a long run needs few of them. */
const MIN_KEYS_PER_READ = 8;

/** One transaction that reads the keys 0 up to `keyCount`. */
export function readAll(keyCount: number): OpTemplate {
  return readOf(Array.from({ length: keyCount }, (_, key) => key));
}

/**
 * Every client reads the keys 0 up to `keyCount` in one transaction, and then all other keys that the history tried to
 * write. Each transaction is retried until it succeeds.
 */
export function allClientsRead(keyCount: number, history?: History): Generator {
  const others = [...writtenKeys(history)].filter((key) => key >= keyCount).sort((a, b) => a - b);
  const size = Math.max(keyCount, MIN_KEYS_PER_READ);
  const read = (n: number): OpTemplate =>
    n === 0 ? readAll(keyCount) : readOf(others.slice((n - 1) * size, n * size));
  const count = 1 + Math.ceil(others.length / size);
  return clients(eachThread(inTurn(count, (n) => untilOk(emit(read(n))))));
}

/**
 * The clients share the keys that the history tried to write, so that each key is read once. This suits workloads that
 * write about as many keys as they run transactions. Null if there are no such keys.
 */
export function someClientReads(history?: History): Generator | null {
  const keys = [...writtenKeys(history)].sort((a, b) => a - b);
  if (keys.length === 0) return null;
  const startOf = (n: number) =>
    n * MIN_KEYS_PER_READ < keys.length ? n * MIN_KEYS_PER_READ : null;
  const read = (start: Json) =>
    untilOk(emit(readOf(keys.slice(Number(start), Number(start) + MIN_KEYS_PER_READ))));
  return clients(mapOps(({ key: _, ...op }) => op, independentConcurrent(1, startOf, read)));
}

/** A read-only transaction on the same keys. */
export function readsInstead({ f, value = null }: OpTemplate): OpTemplate {
  const operations = Array.isArray(value) ? value : [];
  return { f, value: operations.map((operation) => ["r", (operation as Json[])[1] ?? null, null]) };
}

function readOf(keys: readonly number[]): OpTemplate {
  return { f: "txn", value: keys.map((key) => ["r", key, null]) };
}

/** Includes the keys of failed transactions, whose writes must not be visible. */
function writtenKeys(history: History | undefined): ReadonlySet<number> {
  const keys = new Set<number>();
  for (const { invoke } of history?.operations ?? [])
    for (const [f, key] of Array.isArray(invoke.value) ? invoke.value : [])
      if (f !== "r" && typeof key === "number") keys.add(key);
  return keys;
}
