// What the audit of replicas records. `run/runner/audit.ts` reads the replicas, and `checkers/audit/` checks the result.

import { z } from "zod";
import type { Json } from "../values/json.ts";
import { groupBy, type History, type Operation } from "./history.ts";

/** `write` gives a key its value, as creates and deletes also do, and `add` adds a unique element to a set. */
export const AUDITED_OPERATIONS = ["write", "add"] as const;
export type AuditedOperation = (typeof AUDITED_OPERATIONS)[number];

/** Consecutive writes of {@link auditedWrites} that are in the same state on one node. */
export const auditRangeSchema = z.object({
  /**
   * `hole`: missing, although the node has a later write. `behind`: missing, like all later writes. `wrong`: the key has
   * another value. `elsewhere`: the node is not meant to store the key.
   */
  state: z.enum(["present", "hole", "behind", "wrong", "elsewhere"]),
  /** The indexes of the first and the last write's acknowledgment. */
  first: z.number(),
  last: z.number(),
  /** For `wrong`: the start of the first key's value, as JSON. */
  found: z.string().exactOptional(),
});
export type AuditRange = z.infer<typeof auditRangeSchema>;

export interface AuditedWrite {
  readonly key: Json;
  /** Null for a delete. */
  readonly value: Json;
  /** For a key that changed several times: the values that it may have in the end, and all that it may ever have had. */
  readonly versions?: { readonly last: readonly Json[]; readonly all: readonly Json[] };
  /** History indexes. */
  readonly invoked: number;
  readonly acknowledged: number;
}

/** The acknowledged writes, in the order of their acknowledgments. Of a key with several values, only the last counts. */
export function auditedWrites(history: History, f: AuditedOperation): readonly AuditedWrite[] {
  const types = f === "add" ? [f] : [f, "create", "delete"];
  const changes = history.operations.filter(
    ({ completion, invoke }) => types.includes(invoke.f) && completion?.type !== "fail",
  );
  const writes =
    f === "add"
      ? changes.flatMap(ifAcknowledged)
      : [...groupBy(changes, ({ invoke }) => invoke.key).values()].flatMap(lastWritesOfKey);
  return writes.sort((a, b) => a.acknowledged - b.acknowledged);
}

function lastWritesOfKey(changes: readonly Operation[]): readonly AuditedWrite[] {
  const writes = changes.flatMap(ifAcknowledged);
  const all = changes.map(({ invoke }) => invoke.value);
  const write = writes.at(-1);
  if (write === undefined || all.every((value) => value === write.value)) return writes;
  const last = changes
    .filter(({ completion }) => completion?.type !== "ok" || completion.index > write.invoked)
    .map(({ invoke }) => invoke.value);
  return [{ ...write, versions: { last, all } }];
}

/** A delete that found no key may have done nothing. */
function ifAcknowledged({ completion, invoke }: Operation): readonly AuditedWrite[] {
  if (completion?.type !== "ok" || completion.observed === false) return [];
  const { index: invoked, key = null, value } = invoke;
  return [{ key, value, invoked, acknowledged: completion.index }];
}
