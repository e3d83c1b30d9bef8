import { errorIn } from "../../client/exchange.ts";
import type { AuditedWrite, AuditRange } from "../../core/history/audit.ts";
import type { NodeId } from "../../core/ids.ts";
import type { Audit } from "../../core/plans/plan.ts";
import { isJsonArray, type Json } from "../../core/values/json.ts";
import type { RunOptions } from "./run-options.ts";

const KEYS_PER_CALL = 500;
const CALL_TIMEOUT_MS = 10_000;
const SHOWN_CHARACTERS = 60;

export type ReplicaAccess = Pick<RunOptions, "cluster" | "interrupt" | "openSession">;

/** A mistake in the client's `readReplica`, which no retry can fix. */
export class ClientMistake extends Error {}

/** A write, and its state on one node. */
export interface Copy {
  readonly write: AuditedWrite;
  readonly state: AuditRange["state"];
  readonly found: Json;
}

/** Looks for each write in the node's own copy of the data. @param writes in the order of their acknowledgments. */
export async function readCopies(
  options: ReplicaAccess & { readonly audit: Pick<Audit, "operation"> },
  node: NodeId,
  writes: readonly AuditedWrite[],
): Promise<readonly Copy[]> {
  const isSet = options.audit.operation === "add";
  // In the other order, a node that catches up between two reads would seem to have a hole.
  const newestFirst = writes.toReversed();
  const values = await readKeys(options, node, [...new Set(newestFirst.map(keyOf))]);
  const elements = new Map([...values].map(([key, found]) => [key, elementsOf(found, isSet)]));
  /** The latest invocation of a write that the node has: in each set, or else over all keys. */
  const latest = new Map<Json, number>();
  const copies = newestFirst.map((write): Copy => {
    const found = values.get(keyOf(write)) ?? null;
    const log = isSet ? write.key : null;
    const reached = latest.get(log) ?? -1;
    if (found === false) return { write, found, state: "elsewhere" };
    if (elements.get(keyOf(write))?.has(write.value)) {
      latest.set(log, Math.max(reached, write.invoked));
      return { write, found, state: "present" };
    }
    const { all = [], last = [write.value] } = write.versions ?? {};
    if (last.includes(found)) return { write, found, state: "present" };
    if (!isSet && found !== null && !all.includes(found)) return { write, found, state: "wrong" };
    return { write, found, state: reached > write.acknowledged ? "hole" : "behind" };
  });
  return copies.reverse();
}

export function rangesOf(copies: readonly Copy[]): AuditRange[] {
  const ranges: AuditRange[] = [];
  for (const { found, state, write } of copies) {
    const previous = ranges.at(-1);
    const last = write.acknowledged;
    if (previous?.state === state) previous.last = last;
    else
      ranges.push({ state, first: last, last, ...(state === "wrong" && { found: shown(found) }) });
  }
  return ranges;
}

export async function readKeys(
  { cluster, interrupt, openSession }: ReplicaAccess,
  node: NodeId,
  keys: readonly string[],
): Promise<ReadonlyMap<string, Json>> {
  const values = new Map<string, Json>();
  const session = openSession?.() ?? cluster.openSession();
  try {
    for (let from = 0; from < keys.length; from += KEYS_PER_CALL) {
      interrupt.throwIfAborted();
      const batch = keys.slice(from, from + KEYS_PER_CALL);
      const request = { type: "readReplica", arguments: [batch] };
      const reply = await session.call(node, request, CALL_TIMEOUT_MS);
      const { text = "readReplica failed", type, value = null } = reply;
      if (errorIn(reply) === "not-supported") throw new ClientMistake(String(text));
      if (type === "error") throw new Error(String(text));
      if (!isJsonArray(value) || value.length !== batch.length)
        throw new ClientMistake(
          `readReplica returned ${shown(value)}: expected an array with one value for each of the ${batch.length} keys`,
        );
      for (const [at, key] of batch.entries()) values.set(key, value[at] ?? null);
    }
    return values;
  } finally {
    session.close();
  }
}

/** A client that returns "5" for 5 must not look like a replica that has lost the 5. */
function elementsOf(found: Json, isSet: boolean): ReadonlySet<Json> {
  if (found === null || found === false) return new Set();
  const elements = isSet ? found : [found];
  if (isJsonArray(elements) && elements.every((it) => typeof it === "number"))
    return new Set(elements);
  throw new ClientMistake(
    `readReplica returned ${shown(found)} for a key: expected ${isSet ? "an array of numbers" : "a number"}, null or false`,
  );
}

function keyOf({ key }: AuditedWrite): string {
  return String(key);
}

function shown(value: Json): string {
  return JSON.stringify(value).slice(0, SHOWN_CHARACTERS);
}
