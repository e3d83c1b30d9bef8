import type { z } from "zod";
import type { NodeId } from "../../../../harness/core/ids.ts";
import type { Json } from "../../../../harness/core/values/json.ts";

/**
 * A state-based CRDT (Shapiro et al., "Conflict-free replicated data types", 2011). Replicas converge however often and
 * in whatever order they merge states: `merge` is commutative, associative and idempotent, and neither `apply` nor
 * `merge` discards information.
 *
 * States are plain JSON, and equal states have equal JSON.
 */
export interface Crdt<State extends Json, Op, Value extends Json> {
  /** The initial state. */
  readonly empty: State;
  /*   * @param replica the replica that performs the operation. `state` must be that replica's own state and include all of
   * its earlier operations; otherwise a later merge loses an operation.
   */
  apply(state: State, op: Op, replica: NodeId): State;
  /** Returns `left` itself if `right` adds nothing. */
  merge(left: State, right: State): State;
  /** The value that clients read. */
  value(state: State): Value;
  /** The causal context that a client must send back to remove what it read, or null if the type needs none. */
  context(state: State): Json;
  /** Parses a state received from a peer or read from disk. */
  readonly stateSchema: z.ZodType<State>;
  /** Parses an operation received from a client or a peer. Unknown fields are dropped. */
  readonly opSchema: z.ZodType<Op>;
}
