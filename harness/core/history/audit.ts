// What the audit of replicas records. `run/runner/audit.ts` reads the replicas, and `checkers/audit/` checks the result.

import { z } from "zod";
import type { Json } from "../values/json.ts";
import type { History } from "./history.ts";

/** `write` gives each key its only value, and `add` adds a unique element to a set. */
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
  readonly value: Json;
  /** History indexes. */
  readonly invoked: number;
  readonly acknowledged: number;
}

/** The acknowledged writes, in the order of their acknowledgments. */
export function auditedWrites(history: History, f: AuditedOperation): readonly AuditedWrite[] {
  return history.operations
    .flatMap(({ completion, invoke }) => {
      if (invoke.f !== f || completion?.type !== "ok") return [];
      const { index: invoked, key = null, value } = invoke;
      return { key, value, invoked, acknowledged: completion.index };
    })
    .sort((a, b) => a.acknowledged - b.acknowledged);
}
