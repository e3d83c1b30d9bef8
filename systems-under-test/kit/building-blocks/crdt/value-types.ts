import type { NodeId } from "../../../../harness/core/ids.ts";
import type { Json } from "../../../../harness/core/values/json.ts";
import type { Crdt } from "./crdt.ts";
import { gCounter } from "./g-counter.ts";
import { gSet } from "./g-set.ts";
import { lwwRegister } from "./lww-register.ts";
import { orSet } from "./or-set.ts";
import { pnCounter } from "./pn-counter.ts";

/** A {@link Crdt} with its type parameters erased. Pass it only states that it returned itself. */
export interface ValueType {
  readonly empty: Json;
  /**
   * Parses the operation in a client request. `f` is the operation type, and a register write also has a `timestamp`.
   * @returns null if the body is not an operation of this type.
   */
  readOp(body: Json): Json | null;
  /** Parses a state from a peer or from disk. Returns null if it is invalid or is the empty state of a register. */
  readState(json: Json): Json | null;
  /** @param op a result of {@link readOp}; see {@link Crdt.apply}. */
  apply(state: Json, op: Json, replica: NodeId): Json;
  merge(left: Json, right: Json): Json;
  value(state: Json): Json;
  context(state: Json): Json;
}

export const VALUE_TYPES = {
  "g-counter": valueType(gCounter),
  "pn-counter": valueType(pnCounter),
  "g-set": valueType(gSet),
  "or-set": valueType(orSet),
  "lww-register": valueType(lwwRegister),
} as const satisfies Readonly<Record<string, ValueType>>;

export type ValueTypeName = keyof typeof VALUE_TYPES;

function valueType<State extends Json, Op extends Json, Value extends Json>(
  crdt: Crdt<State, Op, Value>,
): ValueType {
  return {
    empty: crdt.empty,
    readOp: (body) => crdt.opSchema.safeParse(body).data ?? null,
    readState: (json) => crdt.stateSchema.safeParse(json).data ?? null,
    apply: (state, op, replica) => crdt.apply(state as State, op as Op, replica),
    merge: (left, right) => crdt.merge(left as State, right as State),
    value: (state) => crdt.value(state as State),
    context: (state) => crdt.context(state as State),
  };
}
