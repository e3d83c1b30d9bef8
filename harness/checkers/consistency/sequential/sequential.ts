import { assertNever } from "../../../core/assert.ts";
import type { Finding } from "../../../core/verdicts/verdict.ts";
import { describeOp } from "../register-history/describe-op.ts";
import {
  findingOf,
  holding,
  type ModelResult,
  resultFromFindings,
  thinAirFindings,
  undecided,
} from "../register-history/model-result.ts";
import type { RegisterHistory, RegisterOp } from "../register-history/register-history.ts";
import { cycleIn } from "./cycle.ts";
import { explainCycle } from "./explain.ts";
import { saturate } from "./saturate.ts";
import { type SearchOutcome, searchOrder } from "./search.ts";

/** The limit on operations times sessions, which keeps the vector clocks below 200 MB. */
const MOST_CLOCKS = 25_000_000;

export interface SequentialOptions {
  /** How many operations the search may place, over all attempts. Default: 20 times those of the history, 200,000 at least. */
  readonly maxSteps?: number;
}

/**
 * Checks sequential consistency (Lamport 1979): some total order preserves each session's program order, and each read
 * returns the latest write to its key. The problem is NP-complete (Gibbons and Korach 1997). A short search finds an
 * order for most valid histories. Otherwise the checker infers constraints on every order, where a cycle is a
 * counterexample, and then runs a full search. The result is unknown if that search exceeds its budget.
 */
export function sequential(history: RegisterHistory, options: SequentialOptions = {}): ModelResult {
  const thinAir = thinAirFindings(history);
  if (thinAir.length > 0) return resultFromFindings("sequential", thinAir);
  const { ops, sessions } = history;
  const maxSteps = options.maxSteps ?? Math.max(200_000, 20 * ops.length);
  const quick = searchOrder(
    history,
    null,
    Math.min(maxSteps, Math.ceil(1.05 * ops.length) + 1_000),
  );
  if (quick.result === "found") return holding("sequential");
  if (ops.length * sessions.length > MOST_CLOCKS)
    return undecided(
      "sequential",
      `Undecided: ${ops.length} operations of ${sessions.length} sessions take too much memory.`,
    );
  const { order, cyclic } = saturate(history);
  if (cyclic.length > 0) {
    const cycle = explainCycle(history, order, cycleIn(order, cyclic));
    return resultFromFindings("sequential", [cycle]);
  }
  return conclusion(history, searchOrder(history, order, maxSteps));
}

function conclusion(history: RegisterHistory, outcome: SearchOutcome): ModelResult {
  switch (outcome.result) {
    case "found":
      return holding("sequential");
    case "none":
      return resultFromFindings("sequential", [deadEnd(history, outcome)]);
    case "budget":
      return undecided(
        "sequential",
        `Undecided: no contradiction was inferred, and no order was found in ${outcome.steps} steps.`,
      );
    default:
      return assertNever(outcome);
  }
}

function deadEnd(
  history: RegisterHistory,
  { longest, stuck }: Extract<SearchOutcome, { result: "none" }>,
): Finding {
  const next = stuck.map((id) => history.ops[id] as RegisterOp);
  return findingOf(history, "nonsequential", next, [
    `all orders were tried; the longest legal prefix has ${longest} of ${history.ops.length} operations`,
    "none of these operations can follow that prefix:",
    ...next.map((op) => describeOp(history, op)),
  ]);
}
