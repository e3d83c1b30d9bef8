import { TRANSACTION_MODELS, type TransactionModel } from "../../../core/verdicts/consistency.ts";
import type { Validity } from "../../../core/verdicts/verdict.ts";
import { modelsImpliedBy } from "../models.ts";
import type { Proven } from "../proof/prove.ts";
import type { WorkBudget } from "./work-budget.ts";

/** True: the model holds. Otherwise a counterexample, or `"unknown"` if the budget ran out. */
export type Decision = true | "unknown" | Proven;

/** The complete check of one history. It assumes that the anomaly search found nothing against the model that it is given. */
export interface Decider {
  decide(model: TransactionModel, budget: WorkBudget): Decision;
  /** A counterexample to this model among the transactions of a counterexample to another. */
  refuteLike(model: TransactionModel, other: Proven, budget: WorkBudget): Proven | "unknown";
  /** Other models to decide first, because that is cheaper and may settle this model. */
  shortcuts(model: TransactionModel): readonly TransactionModel[];
  /** Why a model can remain undecided, where that is not the budget. */
  readonly obstacle?: string | undefined;
}

/** The budget of all other models together. They only refine the report, and simulator runs must stay fast. */
const SURVEY_STEPS = 100_000;

/** What is known about every model. A result for one model also settles the models that it implies, or that imply it. */
export class ModelDecisions {
  readonly #known = new Map<TransactionModel, boolean>();
  /** The counterexamples of the complete check, by the model that each was found for. */
  readonly counterexamples = new Map<TransactionModel, Proven>();

  /** Why the budget did not cover a requested model. */
  obstacle: string | null = null;

  /** @param broken the models that the anomaly search ruled out. */
  constructor(broken: Iterable<TransactionModel>) {
    for (const model of broken) this.#known.set(model, false);
  }

  of(model: TransactionModel): Validity {
    return this.#known.get(model) ?? "unknown";
  }

  /** Decides the requested models, then as many others as a small budget allows. */
  complete(decider: Decider, requested: readonly TransactionModel[], budget: WorkBudget): void {
    const decide = (model: TransactionModel, limit: WorkBudget) => {
      if (!this.#known.has(model)) this.#record(model, decider.decide(model, limit));
    };
    requested.forEach((model, at) => {
      const share = budget.share(requested.length - at);
      for (const each of [...decider.shortcuts(model), model])
        if (!this.#known.has(model)) decide(each, share);
      if (!this.#known.has(model)) this.obstacle ??= share.obstacle;
    });
    const survey = budget.atMost(SURVEY_STEPS);
    for (const model of TRANSACTION_MODELS) decide(model, survey);
    // A long history is beyond the survey, but its counterexample is not.
    const [first] = this.counterexamples.values();
    const reuse = budget.atMost(SURVEY_STEPS);
    for (const model of TRANSACTION_MODELS.toReversed())
      if (first && !this.#known.has(model))
        this.#record(model, decider.refuteLike(model, first, reuse));
  }

  #record(model: TransactionModel, decision: Decision): void {
    if (decision === "unknown") return;
    if (decision !== true) this.counterexamples.set(model, decision);
    for (const other of TRANSACTION_MODELS) {
      const [stronger, weaker] = decision === true ? [model, other] : [other, model];
      if (!this.#known.has(other) && (other === model || modelsImpliedBy(stronger).has(weaker)))
        this.#known.set(other, decision === true);
    }
  }
}
