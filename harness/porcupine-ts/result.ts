import type { Limits } from "./budget.ts";
import type { Counterexample } from "./counterexample/counterexample.ts";
import type { Algorithm } from "./decide.ts";
import type { Doubt } from "./inconclusive.ts";
import type { Operation } from "./operation.ts";

/** `unknown` means that the check reached its time or memory limit. */
export type Result = "ok" | "illegal" | "unknown";

export interface CheckOptions extends Limits {
  /** Also return the legal order that was found. Default: false. */
  readonly linearization?: boolean;
  /** Maximum number of illegal partitions that get a counterexample. Default: 10. */
  readonly maxCounterexamples?: number;
}

export interface PartitionResult<State, Input, Output> {
  /** The value returned by the model's `partition`; undefined if the model has none. */
  readonly key: unknown;
  readonly result: Result;
  readonly operations: number;
  readonly algorithm: Algorithm;
  readonly configurations: number;
  /** Set for the first `maxCounterexamples` illegal partitions. */
  readonly counterexample?: Counterexample<State, Input, Output>;
  /** Set if the result is unknown. */
  readonly doubt?: Doubt<Input, Output>;
  /** If ok and requested: the operations that took effect, in a legal order. */
  readonly linearization?: readonly Operation<Input, Output>[];
}

export interface Stats {
  readonly operations: number;
  /** `zones` counts the partitions checked by any fast path, and `search` those that needed a search. */
  readonly zones: number;
  readonly search: number;
  readonly configurations: number;
  /** The peak size of the tables of any one search. */
  readonly tableBytes: number;
  readonly elapsedMs: number;
}

export interface CheckResult<State, Input, Output> {
  /** Illegal if any partition is illegal; otherwise unknown if any partition is unknown. */
  readonly result: Result;
  /** Explains an illegal or unknown result. */
  readonly reason?: string;
  readonly partitions: readonly PartitionResult<State, Input, Output>[];
  readonly stats: Stats;
  /** The counterexample of the first illegal partition. */
  readonly counterexample?: Counterexample<State, Input, Output>;
  /** If ok and requested: a legal order of the whole history. */
  readonly linearization?: readonly Operation<Input, Output>[];
}
