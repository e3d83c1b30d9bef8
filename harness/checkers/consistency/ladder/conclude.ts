import { CONSISTENCY_MODELS, type ConsistencyModel } from "../../../core/verdicts/consistency.ts";
import type { Ladder, Rung } from "../../../core/verdicts/ladder.ts";
import type { ModelResult } from "../register-history/model-result.ts";
import { IMPLICATIONS, weakerThan } from "./lattice.ts";

/** The result for each model, either checked directly or inferred from another model. */
export type Results = ReadonlyMap<ConsistencyModel, ModelResult>;

/** Two checkers that cannot both be right. */
export interface Contradiction {
  readonly stronger: ConsistencyModel;
  readonly weaker: ConsistencyModel;
}

/** Finds satisfied models that imply a violated model. Such a pair is a bug in Faultline, not in the system. */
export function contradictionsIn(results: Results): readonly Contradiction[] {
  return CONSISTENCY_MODELS.flatMap((stronger) =>
    [...weakerThan(stronger)].flatMap((weaker) =>
      results.get(stronger)?.holds === true && results.get(weaker)?.holds === false
        ? [{ stronger, weaker }]
        : [],
    ),
  );
}

/**
 * Propagates results: a satisfied model implies the weaker models, and a violated model refutes the stronger ones.
 * Results that contradict each other become unknown.
 */
export function concluded(results: Results): Results {
  const known = new Map(results);
  for (const { stronger, weaker } of contradictionsIn(results)) {
    const reason = `The checkers contradict each other: ${stronger} is satisfied and implies ${weaker}, which is violated. This is a bug in Faultline.`;
    for (const model of [stronger, weaker])
      known.set(model, { model, holds: "unknown", reason, anomalies: [] });
  }
  const contradicted = new Set(
    [...known].flatMap(([model]) => (isContradicted(known, results, model) ? [model] : [])),
  );
  for (let changed = true; changed; ) {
    changed = false;
    for (const { isEvidence, stronger, weaker } of IMPLICATIONS) {
      changed = (isEvidence && propagate(known, stronger, weaker, true, contradicted)) || changed;
      changed = propagate(known, weaker, stronger, false, contradicted) || changed;
    }
  }
  return known;
}

function isContradicted(known: Results, results: Results, model: ConsistencyModel): boolean {
  return results.get(model)?.holds !== known.get(model)?.holds;
}

/** Copies the result of `from` to `to` if `to` is still unknown. Returns whether it did. */
function propagate(
  known: Map<ConsistencyModel, ModelResult>,
  from: ConsistencyModel,
  to: ConsistencyModel,
  holds: boolean,
  contradicted: ReadonlySet<ConsistencyModel>,
): boolean {
  const source = known.get(from);
  const isOpen = (known.get(to)?.holds ?? "unknown") === "unknown";
  if (source === undefined || source.holds !== holds || !isOpen || contradicted.has(to))
    return false;
  const why = holds
    ? `${from} is satisfied and implies it`
    : `it implies ${from}, which is violated: ${source.reason}`;
  known.set(to, { model: to, holds, reason: why, anomalies: source.anomalies });
  return true;
}

/** Lists the results from the strongest model to the weakest. */
export function ladderOf(results: Results, claimed: readonly ConsistencyModel[]): Ladder {
  const rungs = CONSISTENCY_MODELS.map((model): Rung => {
    const { anomalies = [], holds = "unknown", reason } = results.get(model) ?? {};
    const [counterexample] = holds === false ? anomalies : [];
    return {
      model,
      holds,
      isClaimed: claimed.includes(model),
      reason: reason ?? (holds === true ? "No violation was found." : "It was not checked."),
      proof: counterexample?.message ?? null,
      ops: counterexample?.ops ?? [],
    };
  });
  return { rungs, strongest: strongestIn(results) };
}

function strongestIn(results: Results): readonly ConsistencyModel[] {
  const holding = CONSISTENCY_MODELS.filter((model) => results.get(model)?.holds === true);
  return holding.filter((model) => !holding.some((other) => weakerThan(other).has(model)));
}
