import type { TransactionModel } from "../../../core/verdicts/consistency.ts";
import { STRONG_MODELS } from "../serial/strong-models.ts";

/** Weakest first. Each level implies the ones before it. */
export const ISOLATION_LEVELS = ["read-committed", "read-atomic", "causal"] as const;
export type IsolationLevel = (typeof ISOLATION_LEVELS)[number];

/** The level for each of Jepsen's model names. */
export const LEVEL_OF: ReadonlyMap<TransactionModel, IsolationLevel> = new Map([
  ["causal-cerone", "causal"],
  ["read-atomic", "read-atomic"],
  ["read-committed", "read-committed"],
]);

/** The models that the `isolation` checker can prove or refute, strongest first. */
export const ISOLATION_MODELS: readonly TransactionModel[] = [
  ...STRONG_MODELS.map(({ model }) => model),
  ...LEVEL_OF.keys(),
];
