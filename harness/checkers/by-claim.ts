import { groupBy, type History } from "../core/history/history.ts";
import type { JsonObject } from "../core/values/json.ts";
import { type ClaimedModel, transactionModelsIn } from "../core/verdicts/consistency.ts";
import { type DraftFinding, renderFinding } from "../core/verdicts/render.ts";
import type { CheckerResult } from "../core/verdicts/verdict.ts";
import { namedReason, verdictOn } from "./findings.ts";
import { modelsImpliedBy } from "./transactions/models.ts";

/** The guarantees in which message brokers differ. */
export type BrokerModel = "no-lost-writes" | "sequential" | "read-committed";

/** A finding, and the model that forbids it. Without a model, no system may show it. */
export type ModelFinding = DraftFinding & { readonly model?: BrokerModel };

/** What a checker of a message broker found in a history. */
export interface BrokerSurvey {
  readonly findings: readonly ModelFinding[];
  /** The models that the history was checked for. */
  readonly models: readonly BrokerModel[];
  /** The counts that the report shows, also of anomalies that the claims allow. */
  readonly measurements: NonNullable<CheckerResult["measurements"]>;
  readonly whyInconclusive: string | null;
  readonly details: JsonObject;
}

/** The maximum number of findings shown per anomaly, so that a frequent anomaly does not hide a rare one. */
const MAX_PER_ANOMALY = 3;

/** @param claimed null requires every model. */
export function isClaimed(model: BrokerModel, claimed: readonly ClaimedModel[] | null): boolean {
  if (claimed === null || claimed.includes(model)) return true;
  if (model !== "read-committed") return claimed.includes("linearizable");
  const levels = transactionModelsIn(claimed) ?? [];
  return levels.some((level) => [...modelsImpliedBy(level)].includes(model));
}

/** Only findings that violate a claimed model make the result invalid. The others show in `details.models`. */
export function resultByClaim(
  survey: BrokerSurvey,
  claimed: readonly ClaimedModel[] | null,
  history: History,
): CheckerResult {
  const { findings, measurements, whyInconclusive } = survey;
  const firstOf = (model: BrokerModel) => findings.find((finding) => finding.model === model);
  const models = Object.fromEntries(survey.models.map((model) => [model, !firstOf(model)]));
  const brokenBy = Object.fromEntries(
    survey.models.flatMap((model) => {
      const first = firstOf(model);
      return first ? [[model, first.anomaly]] : [];
    }),
  );
  const details = { ...survey.details, models, brokenBy };
  const wrong = findings.filter(({ model }) => model === undefined || isClaimed(model, claimed));
  const shown = [...groupBy(wrong, ({ anomaly }) => anomaly).values()]
    .flatMap((group) => group.slice(0, MAX_PER_ANOMALY))
    .map(({ model: _, ...draft }) => renderFinding(draft, history));
  return { ...verdictOn(shown, whyInconclusive, { details }, namedReason(shown)), measurements };
}
