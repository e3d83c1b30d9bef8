import { z } from "zod";
import type { NodeId } from "../../../harness/core/ids.ts";
import type { Json } from "../../../harness/core/values/json.ts";
import type { Body } from "../../../harness/node/message.ts";
import type { HybridTimestamp } from "../../kit/building-blocks/hybrid-clock.ts";
import type { Stamp } from "./stamps.ts";

/** A client's key as canonical JSON. */
export type Key = string;

/** A node's state of one key, as non-null JSON. States form a semilattice, so any two can be merged. */
export type State = Exclude<Json, null>;

/** A loose check for states from disks and peers. {@link CommonValues.read} validates them fully. */
export const stateSchema = z.custom<State>(
  (raw) => raw !== undefined && raw !== null,
  "expected a state",
);

/** The operations that every value type supports. */
export interface CommonValues {
  /** Parses a state from a peer or from disk. Returns null if it is invalid. */
  read(raw: State): State | null;
  /** Commutative, associative and idempotent. Returns `left` itself if `right` adds nothing. */
  merge(left: State, right: State): State;
  /** The reply to a client's read. */
  reply(state: State | null): Body;
  /** Strips tombstones. Returns null if nothing remains, and the same object if there were none. */
  forget(state: State): State | null;
  /** The supported write request types, each with its required fields other than `key`. */
  readonly changes: ReadonlyMap<string, readonly string[]>;
}

/** Last-write-wins values: a merge keeps the state with the higher timestamp. */
export interface StampedValues extends CommonValues {
  readonly kind: "stamped";
  stampOf(state: State): Stamp;
  /** The state that a write request produces. */
  write(stamp: Stamp, request: Body): State;
}

/** Values that merge by growing. The coordinator applies a change to its own state, under its own node ID. */
export interface GrowingValues extends CommonValues {
  readonly kind: "growing";
  /** Whether the coordinator must read from a quorum before applying this request. */
  mustSee(request: Body): boolean;
  /** @returns null for a request that is malformed. */
  change(state: State | null, request: Body, actor: Actor): Changed | null;
}

export type Values = StampedValues | GrowingValues;

/** The node that makes a change. */
export interface Actor {
  readonly self: NodeId;
  /** A unique timestamp later than `known` and than all of this node's earlier timestamps. */
  timestampAfter(known: HybridTimestamp | null): HybridTimestamp;
}

export interface Changed {
  readonly state: State;
  readonly reply: Body;
}

/** Merges `other` into `state`. Returns the same object if `other` adds nothing. */
export function learned(values: Values, state: State | null, other: State): State {
  return state === null ? other : values.merge(state, other);
}
