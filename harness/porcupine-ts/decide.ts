import { type Budget, inTime, type Shortage } from "./budget.ts";
import type { Model } from "./model.ts";
import type { Operation } from "./operation.ts";
import { decideQueue } from "./queues/queue.ts";
import { search } from "./search/search.ts";
import { decideByAlternation } from "./sets/alternation.ts";
import type { CheckDeadline, Timeline } from "./timeline.ts";
import { decideByZones } from "./zones/zones.ts";

export type Algorithm = "zones" | "alternation" | "queue" | "search";

/** One partition of a history, which is checked independently. */
export interface Part {
  readonly key: unknown;
  /** Operation numbers in call order. */
  readonly members: Int32Array;
}

/** The model and the history that the algorithms check. */
export interface Subject<State, Input, Output> {
  readonly model: Model<State, Input, Output>;
  readonly operations: readonly Operation<Input, Output>[];
  readonly timeline: Timeline;
  /** If false, an algorithm may skip building the linearization of a legal partition. Default: true. */
  readonly wantsOrder?: boolean;
  /** Throws after the deadline. Long passes call it periodically. */
  readonly checkDeadline?: CheckDeadline;
}

export interface Decision<State> {
  readonly result: "ok" | "illegal" | "unknown";
  readonly algorithm: Algorithm;
  readonly shortage?: Shortage;
  /** If ok and an order was requested: operation numbers in a legal order. */
  readonly order: Int32Array;
  /** If illegal: the operation numbers of an illegal subset, in call order. */
  readonly conflicting: readonly number[];
  /** That subset plus the operations that could affect it, in call order. Absent: the whole partition. */
  readonly relevant?: Int32Array;
  readonly placed: number;
  readonly total: number;
  readonly stuck: number;
  readonly horizon: number;
  readonly states: readonly State[];
  readonly configurations: number;
  readonly bytes: number;
}

/** Runs the first fast path that applies. Returns null if none does. */
export function decideFast<State, Input, Output>(
  { model, operations, timeline, wantsOrder = true, checkDeadline }: Subject<State, Input, Output>,
  members: Int32Array,
): Decision<State> | null {
  const { register, queue } = model;
  const history = [operations, timeline, members] as const;
  const options = { wantsOrder, ...(checkDeadline && { checkDeadline }) };
  if (register) {
    const byZones = decideByZones(register, ...history, options);
    if (byZones) return decided("zones", byZones, members);
    const byAlternation = decideByAlternation(register, ...history, checkDeadline);
    return byAlternation && decided("alternation", byAlternation, members);
  }
  const outcome = queue ? decideQueue(queue, ...history, options) : null;
  return outcome && decided("queue", outcome, members);
}

type FastOutcome =
  | { readonly result: "ok"; readonly order: Int32Array | null }
  | {
      readonly result: "illegal";
      readonly conflicting: readonly number[];
      readonly relevant?: Int32Array;
    };

function decided<State>(
  algorithm: Algorithm,
  outcome: FastOutcome,
  members: Int32Array,
): Decision<State> {
  return {
    result: outcome.result,
    algorithm,
    order: (outcome.result === "ok" && outcome.order) || new Int32Array(0),
    conflicting: outcome.result === "ok" ? [] : outcome.conflicting,
    ...(outcome.result === "illegal" && outcome.relevant && { relevant: outcome.relevant }),
    placed: outcome.result === "ok" ? members.length : 0,
    total: members.length,
    stuck: -1,
    horizon: -1,
    states: [],
    configurations: 0,
    bytes: 0,
  };
}

export interface SearchShare {
  readonly budget: Budget;
  readonly deadline: number;
  readonly memoryBytes: number;
  /** Default: true. */
  readonly looksAhead?: boolean;
  /** Compare-and-sets of a register to treat as unconditional writes. */
  readonly asWrites?: ReadonlySet<number>;
}

export function decideBySearch<State, Input, Output>(
  subject: Subject<State, Input, Output>,
  { key, members }: Part,
  { budget, deadline, memoryBytes, looksAhead = true, asWrites }: SearchShare,
): Decision<State> {
  const { model, operations, timeline, checkDeadline } = subject;
  const { callAt } = timeline;
  const limits = {
    deadline,
    memoryBytes,
    now: budget.now,
    looksAhead,
    ...(checkDeadline && { checkDeadline }),
    ...(asWrites && { asWrites }),
    onTick: (placed: number, total: number, configurations: number) =>
      budget.reportProgress({ partition: key, placed, total, configurations }),
  };
  const outcome =
    budget.remainingMs > 0
      ? inTime(() => search(model, operations, timeline, members, limits))
      : null;
  if (!outcome) return outOfTime(members.length);
  // The operations called before the horizon are illegal on their own. Those still open at the horizon keep their
  // returns: treating them as never returned would drop their outputs and could make the subset legal.
  const isConflicting = (member: number) => (callAt[member] as number) < outcome.horizon;
  return {
    ...outcome,
    algorithm: "search",
    conflicting: outcome.result === "illegal" ? [...members.filter(isConflicting)] : [],
  };
}

/** The result for a search that could not start before the deadline. */
function outOfTime<State>(total: number): Decision<State> {
  return {
    result: "unknown",
    algorithm: "search",
    shortage: "time",
    order: new Int32Array(0),
    conflicting: [],
    placed: 0,
    total,
    stuck: -1,
    horizon: -1,
    states: [],
    configurations: 0,
    bytes: 0,
  };
}
