import type { Json } from "../../../core/values/json.ts";
import { plural } from "../../../core/values/plural.ts";
import type { TransactionProof } from "../../../core/verdicts/transaction-proof.ts";
import type { Finding } from "../../../core/verdicts/verdict.ts";
import type { TransactionHistory } from "../input/transaction-history.ts";
import type { Proven } from "../proof/prove.ts";
import { badReadFindings } from "./bad-reads.ts";
import { addCausalConstraints } from "./causal.ts";
import { CommitOrder } from "./commit-order.ts";
import type { Committed } from "./committed.ts";
import { type CommittedHistory, committedOf } from "./committed-of.ts";
import { ISOLATION_LEVELS, type IsolationLevel } from "./isolation-level.ts";
import { CycleProof } from "./proof.ts";
import { addReadAtomicConstraints } from "./read-atomic.ts";
import { addReadCommittedConstraints } from "./read-committed.ts";
import { cycleIn } from "./short-cycle.ts";

export interface IsolationLevelsResult {
  /** The levels below the violated one, or all levels if no violation was found. */
  readonly unbroken: readonly IsolationLevel[];
  /** The violations of the next level, if any. */
  readonly anomalies: readonly Finding[];
  /** The cycles among those violations, as structured data. */
  readonly proofs: readonly TransactionProof[];
  /** One sentence on why violations may have been missed. Null if the result is exact. */
  readonly doubt: string | null;
  /** One sentence on why the next level was not checked. Null if it was checked. */
  readonly tooLong: string | null;
}

/** Maximum number of vector clock entries to process. This many take a few seconds. */
const MOST_CLOCK_ENTRIES = 3_000_000_000;

/** The constraints that each level adds to session order and reads-from. */
const CONSTRAINTS: Readonly<
  Record<IsolationLevel, (history: Committed, order: CommitOrder) => void>
> = {
  "read-committed": addReadCommittedConstraints,
  "read-atomic": addReadAtomicConstraints,
  causal: addCausalConstraints,
};

/**
 * Finds the strongest isolation level of a register history with unique writes: read committed, read atomic or
 * transactional causal consistency, as defined by Biswas and Enea ("On the complexity of checking transactional
 * consistency", OOPSLA 2019). Uses the algorithms of AWDIT (Møldrup and Pavlogiannis, PLDI 2025). A level holds if
 * there is no `BadRead`, and session order, reads-from and the level's constraints form no cycle.
 *
 * All three include session order. Read committed also includes monotonic reads within a transaction, so it is stronger
 * than Adya's PL-2, which Jepsen calls by the same name.
 * @param initial the initial value of every key, in addition to null.
 * @param hasSessions if false, session order is ignored. Default: true.
 */
export function checkIsolationLevels(
  source: TransactionHistory,
  initial: Json,
  { hasSessions = true }: { readonly hasSessions?: boolean } = {},
): IsolationLevelsResult {
  const history = committedOf(source, initial, hasSessions);
  const doubt = whyInconclusive(source, history.ambiguousReads.length);
  if (history.badReads.length > 0)
    return {
      unbroken: [],
      doubt,
      tooLong: null,
      proofs: [],
      anomalies: badReadFindings(source, history.badReads),
    };
  for (const [i, level] of ISOLATION_LEVELS.entries()) {
    const tooLong = level === "causal" ? tooLongFor(history.committed) : null;
    if (tooLong !== null)
      return { unbroken: ISOLATION_LEVELS.slice(0, i), anomalies: [], proofs: [], doubt, tooLong };
    const cycle = cycleAgainst(source, history, level);
    if (cycle === null) continue;
    const { finding, proof } = cycle;
    return {
      unbroken: ISOLATION_LEVELS.slice(0, i),
      doubt,
      tooLong: null,
      anomalies: [finding],
      proofs: [proof],
    };
  }
  return { unbroken: ISOLATION_LEVELS, anomalies: [], proofs: [], doubt, tooLong: null };
}

/** A cycle that rules out one level, or null. For `causal`, sessions and reads alone must have no cycle. */
export function cycleAgainst(
  source: TransactionHistory,
  history: CommittedHistory,
  level: IsolationLevel,
): Proven | null {
  const order = new CommitOrder(history.committed);
  CONSTRAINTS[level](history.committed, order);
  const cycle = cycleIn(order);
  return cycle === null ? null : new CycleProof(source, history, level).explain(cycle);
}

/** Converts the result to checker details. */
export function levelDetails({ anomalies, doubt, tooLong, unbroken }: IsolationLevelsResult): {
  readonly strongest: IsolationLevel | "none" | null;
  readonly holds: readonly IsolationLevel[];
  readonly violated: readonly IsolationLevel[];
} {
  const isOpen = doubt !== null || tooLong !== null;
  return {
    strongest: isOpen ? null : (unbroken.at(-1) ?? "none"),
    holds: doubt === null ? unbroken : [],
    violated: anomalies.length === 0 ? [] : ISOLATION_LEVELS.slice(unbroken.length),
  };
}

function tooLongFor({ readFrom, sessions, transactionCount }: Committed): string | null {
  if ((transactionCount + readFrom.length) * sessions.length <= MOST_CLOCK_ENTRIES) return null;
  return `checking causal consistency of ${transactionCount - 1} transactions in ${sessions.length} sessions takes too long`;
}

function whyInconclusive({ wrongShapes }: TransactionHistory, ambiguous: number): string | null {
  const [wrong] = wrongShapes;
  if (wrong !== undefined)
    return `${plural(wrongShapes.length, "reply has", "replies have")} the wrong shape: ${wrong.problem}`;
  if (ambiguous === 0) return null;
  return `${plural(ambiguous, "read")} returned a value that several transactions wrote, so their writers are unknown`;
}
