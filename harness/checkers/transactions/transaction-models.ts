import { UsageError } from "../../core/errors.ts";
import { unknownName } from "../../core/unknown-name.ts";
import {
  type ClaimedModel,
  CONSISTENCY_MODELS,
  TRANSACTION_MODELS,
  type TransactionModel,
} from "../../core/verdicts/consistency.ts";
import { modelNamed } from "./models.ts";

/**
 * Parses the comma-separated transaction models of `check --consistency-models`. Here, `causal` means transactional
 * causal consistency.
 * @throws UsageError with the closest match and the list of all names.
 */
export function transactionModelsNamed(text: string): readonly TransactionModel[] {
  return namesIn(text).map((name) => {
    const model = modelNamed(name === "causal" ? "causal-cerone" : name);
    if (model !== undefined) return model;
    const ofObjects = CONSISTENCY_MODELS.find((each) => each === name.toLowerCase());
    if (ofObjects === undefined) throw unknownName("consistency model", name, TRANSACTION_MODELS);
    throw new UsageError(
      `${name} is a single-object model, so no transaction anomaly can violate it`,
      {
        hint: `Use --checker ${ofObjects} for single-key reads and writes. For transactions, use strict-serializable, which implies it.`,
      },
    );
  });
}

/**
 * Parses the transaction or single-object models of `run --consistency-models`.
 * @throws UsageError with the closest match and the list of all names.
 */
export function claimedModelsNamed(text: string): readonly ClaimedModel[] {
  return namesIn(text).map((name) => {
    const model = modelNamed(name) ?? CONSISTENCY_MODELS.find((each) => each === name);
    if (model !== undefined) return model;
    throw unknownName("consistency model", name, [...TRANSACTION_MODELS, ...CONSISTENCY_MODELS]);
  });
}

function namesIn(text: string): readonly string[] {
  return text.split(",").map((part) => part.trim());
}
