import fc from "fast-check";
import type { Json } from "../../../../../harness/core/values/json.ts";
import type { Crdt } from "../crdt.ts";

const REPLICAS = ["n1", "n2", "n3"] as const;

/** One step of replica `at`: merge the state of `from`, or apply an operation with a context read from `from`. */
export interface Step<Draft> {
  readonly kind: "apply" | "merge";
  readonly at: number;
  readonly from: number;
  readonly draft: Draft;
}

/** An applied operation. Its index in the list is its number. */
export interface AppliedOp<Op> {
  readonly op: Op;
  /** The operations that its replica knew when applying it. */
  readonly known: ReadonlySet<number>;
  /** The operations known to the replica from which its context was read. */
  readonly seen: ReadonlySet<number>;
}

export interface Replica<State> {
  readonly state: State;
  /** The numbers of the operations that the replica has applied or merged. */
  readonly known: ReadonlySet<number>;
}

export interface ReplicaRun<State, Op> {
  readonly done: readonly AppliedOp<Op>[];
  /** The replica's state before and after each step, in order. */
  readonly steps: readonly { readonly before: Replica<State>; readonly after: Replica<State> }[];
  readonly replicas: readonly Replica<State>[];
}

export function stepsOf<Draft>(draft: fc.Arbitrary<Draft>): fc.Arbitrary<readonly Step<Draft>[]> {
  const at = fc.nat({ max: REPLICAS.length - 1 });
  const kind = fc.constantFrom("apply" as const, "merge" as const);
  return fc.array(fc.record({ kind, at, from: at, draft }), { maxLength: 25 });
}

/** Runs the steps on the replicas and records which operations each state should reflect. */
export function runReplicas<State extends Json, Op, Value extends Json, Draft>(
  crdt: Crdt<State, Op, Value>,
  steps: readonly Step<Draft>[],
  opOf: (draft: Draft, number: number, replica: string, context: Json) => Op,
): ReplicaRun<State, Op> {
  const nothing: Replica<State> = { state: crdt.empty, known: new Set() };
  const replicas = REPLICAS.map(() => nothing);
  const done: AppliedOp<Op>[] = [];
  const taken: { before: Replica<State>; after: Replica<State> }[] = [];
  for (const { kind, at, from, draft } of steps) {
    const before = replicas[at] ?? nothing;
    const other = replicas[from] ?? nothing;
    let after: Replica<State>;
    if (kind === "merge") {
      const state = crdt.merge(before.state, other.state);
      after = { state, known: new Set([...before.known, ...other.known]) };
    } else {
      const name = REPLICAS[at] ?? "";
      const op = opOf(draft, done.length, name, crdt.context(other.state));
      const number = done.push({ op, known: before.known, seen: other.known }) - 1;
      const state = crdt.apply(before.state, op, name);
      after = { state, known: new Set([...before.known, number]) };
    }
    replicas[at] = after;
    taken.push({ before, after });
  }
  return { done, steps: taken, replicas };
}
