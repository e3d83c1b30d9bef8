import { DEFAULT_TRANSACTION_SHAPE } from "../../core/plans/plan.ts";

/** Every command loads these for its help and its hints, so this file must not import the systems. */
export const RUN_DEFAULTS = {
  nemesisInterval: 5,
  failoverTimeout: 30,
  on: "local",
  concurrency: "2n",
  rate: 200,
  timeLimit: 20,
  keyCount: 5,
  minTxnLength: DEFAULT_TRANSACTION_SHAPE.minLength,
  maxTxnLength: DEFAULT_TRANSACTION_SHAPE.maxLength,
  maxWritesPerKey: DEFAULT_TRANSACTION_SHAPE.maxWritesPerKey,
  keyDist: DEFAULT_TRANSACTION_SHAPE.keyDistribution,
  latency: 0,
  latencyDist: "constant",
  loss: 0,
  duplicate: 0,
  reorder: 0,
  testCount: 1,
  checkerTimeout: 60,
  out: "results",
} as const;
