import type { Json } from "../../harness/core/json.ts";
import {
  clients,
  delay,
  eachThread,
  emit,
  type Generator,
  type OpTemplate,
  untilOk,
} from "../../harness/generator/index.ts";

/** The delay between attempts, to avoid flooding a cluster that fails fast. */
const INTERVAL_MS = 5;

/** One transaction that reads the keys 0 up to `keyCount`. */
export function readAll(keyCount: number): OpTemplate {
  return { f: "txn", value: Array.from({ length: keyCount }, (_, key) => ["r", key, null]) };
}

/** Every client reads all keys, and retries until it succeeds. */
export function allClientsRead(keyCount: number): Generator {
  return delay(INTERVAL_MS, clients(eachThread(untilOk(emit(readAll(keyCount))))));
}

/** A read-only transaction on the same keys. */
export function readsInstead({ f, value = null }: OpTemplate): OpTemplate {
  const operations = Array.isArray(value) ? value : [];
  return { f, value: operations.map((operation) => ["r", (operation as Json[])[1] ?? null, null]) };
}
