/** Consistency models for single-object operations, strongest first. */
export const CONSISTENCY_MODELS = [
  "linearizable",
  "sequential",
  "causal-memory",
  "causal-convergence",
  "causal",
  "pram",
  "writes-follow-reads",
  "monotonic-writes",
  "monotonic-reads",
  "read-your-writes",
  "regular",
  "safe",
  "no-lost-writes",
  "convergence",
] as const;
export type ConsistencyModel = (typeof CONSISTENCY_MODELS)[number];

/** A one-line summary of each model. See docs/consistency-models.md for the definitions. */
export const MODEL_PROMISES: Readonly<Record<ConsistencyModel, string>> = {
  linearizable: "each operation takes effect atomically between its invocation and its completion",
  sequential: "all sessions see one order of all operations, which keeps each session's order",
  "causal-memory": "each session sees the operations that it knows of in one causal order",
  "causal-convergence": "causal order, and all sessions agree on the order of writes",
  causal: "each read sees the writes in its causal past",
  pram: "all sessions see each session's writes in the order they were issued",
  "writes-follow-reads": "a session that sees a write also sees what the writer had read",
  "monotonic-writes": "a session that sees a write also sees the writer's earlier writes",
  "monotonic-reads": "a session never reads a value that it has seen overwritten",
  "read-your-writes": "each session sees its own writes",
  regular: "each read returns the latest write or a concurrent one",
  safe: "each read with no concurrent write returns the latest write",
  "no-lost-writes":
    "each acknowledged write survives unless another write could have overwritten it",
  convergence: "all sessions eventually read the same version of each key",
};

/** Consistency models for transactions, with Jepsen's names, strongest first. */
export const TRANSACTION_MODELS = [
  "strict-serializable",
  "strong-session-serializable",
  "strong-snapshot-isolation",
  "serializable",
  "strong-session-snapshot-isolation",
  "snapshot-isolation",
  "repeatable-read",
  "update-serializable",
  "parallel-snapshot-isolation",
  "prefix",
  "forward-consistent-view",
  "consistent-view",
  "update-atomic",
  "causal-cerone",
  "read-atomic",
  "monotonic-snapshot-read",
  "cursor-stability",
  "monotonic-view",
  "monotonic-atomic-view",
  "strong-read-committed",
  "strong-session-read-committed",
  "read-committed",
  "strong-read-uncommitted",
  "strong-session-read-uncommitted",
  "read-uncommitted",
] as const;
export type TransactionModel = (typeof TRANSACTION_MODELS)[number];

/** Any model that a system can claim. */
export type ClaimedModel = ConsistencyModel | TransactionModel;

/** The single-object models among the claims. Null if the claims are unspecified. */
export function objectModelsIn(
  claimed: readonly ClaimedModel[] | null,
): readonly ConsistencyModel[] | null {
  return claimed && CONSISTENCY_MODELS.filter((model) => claimed.includes(model));
}

/** The transaction models among the claims. Null if the claims are unspecified. */
export function transactionModelsIn(
  claimed: readonly ClaimedModel[] | null,
): readonly TransactionModel[] | null {
  return claimed && TRANSACTION_MODELS.filter((model) => claimed.includes(model));
}
