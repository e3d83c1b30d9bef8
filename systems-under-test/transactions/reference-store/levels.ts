import type { TransactionModel } from "../../../harness/core/verdicts/consistency.ts";

/** Which transactions are visible to a transaction. */
export type ReadVisibility =
  /** Each read sees the newest value, even if it is uncommitted. */
  | "uncommitted"
  /** Each read sees the newest committed value. */
  | "latest"
  /** A snapshot that can omit some recent transactions, but never part of one. */
  | "atomic"
  /** Like `atomic`, but the dependencies of visible transactions are visible too. */
  | "causal"
  /** A snapshot of all commits up to a recent one. */
  | "prefix"
  /** A snapshot of all commits at the transaction's start. */
  | "now";

export interface Level {
  readonly name: string;
  /** The guaranteed consistency model, under Jepsen's name for it. */
  readonly model: TransactionModel;
  readonly sight: ReadVisibility;
  /** The keys validated at commit. The transaction aborts if another one has written them since its snapshot. */
  readonly validates: "nothing" | "writes" | "reads";
  /** The models that this level does not imply. The list-append checker must find them violated. */
  readonly breaks: readonly TransactionModel[];
  /** The reason, with its source. */
  readonly rationale: string;
}

const FROM_SNAPSHOTS_UP = [
  "repeatable-read",
  "snapshot-isolation",
  "serializable",
  "strict-serializable",
] as const;

/** Weakest first. README.md explains why each provides exactly its named level and nothing stronger. */
export const LEVELS = [
  {
    name: "read-uncommitted",
    model: "read-uncommitted",
    sight: "uncommitted",
    validates: "nothing",
    breaks: ["read-committed", "read-atomic", ...FROM_SNAPSHOTS_UP],
    rationale: "no G0: writers exclude each other, but readers take no locks (Adya 1999, PL-1)",
  },
  {
    name: "read-committed",
    model: "read-committed",
    sight: "latest",
    validates: "nothing",
    breaks: ["read-atomic", ...FROM_SNAPSHOTS_UP],
    rationale: "no G1: each read returns the latest committed value (Adya 1999, PL-2)",
  },
  {
    name: "read-atomic",
    model: "read-atomic",
    sight: "atomic",
    validates: "nothing",
    breaks: FROM_SNAPSHOTS_UP,
    rationale: "a transaction's writes are visible together or not at all (Bailis et al. 2014)",
  },
  {
    name: "causal",
    model: "causal-cerone",
    sight: "causal",
    validates: "nothing",
    breaks: FROM_SNAPSHOTS_UP,
    rationale:
      "transactions are visible atomically and only together with their causes (Cerone et al. 2015)",
  },
  {
    name: "repeatable-read",
    model: "repeatable-read",
    sight: "prefix",
    validates: "reads",
    breaks: ["strict-serializable"],
    rationale: "no dependency cycles over individual items (Adya 1999, PL-2.99)",
  },
  {
    name: "snapshot-isolation",
    model: "snapshot-isolation",
    sight: "prefix",
    validates: "writes",
    breaks: ["repeatable-read", "serializable", "strict-serializable"],
    rationale:
      "snapshot reads with first-committer-wins, which allows write skew (Berenson et al. 1995)",
  },
  {
    name: "serializable",
    model: "serializable",
    sight: "prefix",
    validates: "reads",
    breaks: ["strict-serializable"],
    rationale: "there is a total order, but it need not match real time (Papadimitriou 1979)",
  },
  {
    name: "strict-serializable",
    model: "strict-serializable",
    sight: "now",
    validates: "reads",
    breaks: [],
    rationale: "there is a total order that matches real time",
  },
] as const satisfies readonly Level[];

export type LevelName = (typeof LEVELS)[number]["name"];

export const LEVEL_NAMES = LEVELS.map(({ name }) => name) as readonly LevelName[];

export function levelNamed(name: LevelName): Level {
  return LEVELS.find((level) => level.name === name) as Level;
}
