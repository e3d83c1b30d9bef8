import { type CheckOptions, checkHistory, type RecordedHistory } from "porcupine-ts";
import { UsageError } from "../../core/errors.ts";
import { findNamed } from "../../core/find-named.ts";
import type { History } from "../../core/history/history.ts";
import { CHECKER_MEMORY_MB } from "../../core/plans/limits.ts";
import type { Json } from "../../core/values/json.ts";
import type { Validity } from "../../core/verdicts/verdict.ts";
import { type AnyModel, completeModel } from "./custom-model.ts";
import { checkLinearizable } from "./linearizable.ts";
import { type LinearizableModelName, MODELS } from "./models.ts";

/** The arguments of `toBeLinearizable`. The default model is `cas-register`; `initial` applies to named models. */
export type LinearizableArguments = [
  model?: LinearizableModelName | AnyModel,
  options?: CheckOptions & { readonly initial?: Json },
];

export type Recorded = History | { readonly history: History } | RecordedHistory<unknown, Json>;

const TIMEOUT_MS = 60_000;

/** Checks what a test has recorded, for the matcher `toBeLinearizable`. */
export function linearizabilityOf(
  received: Recorded,
  ...[model = "cas-register", options = {}]: LinearizableArguments
): { readonly valid: Validity; readonly message: string } {
  const isPorcupineInput = Array.isArray(received) && typeof model !== "string";
  if (isPorcupineInput) {
    const { message, result } = checkHistory(received, completeModel(model), options);
    return { message, valid: result === "unknown" ? result : result === "ok" };
  }
  const history = historyIn(received);
  const known = typeof model === "string" ? findNamed("model", model, MODELS).name : model;
  const { initial = null, memoryMb = CHECKER_MEMORY_MB, timeoutMs = TIMEOUT_MS } = options;
  const result = checkLinearizable(history, { model: known, initial }, { memoryMb, timeoutMs });
  const { findings = [], reason = "The history is linearizable.", valid } = result;
  const details = findings.map((it) => it.message).filter((it) => !reason.endsWith(it));
  return { valid, message: [reason, ...details].join("\n\n") };
}

/** A matcher can receive any value, whatever its type says. */
function historyIn(received: Recorded): History {
  if (typeof received === "object" && received !== null) {
    if ("history" in received) return historyIn(received.history);
    if ("operations" in received) return received;
  }
  throw new UsageError(
    "toBeLinearizable needs a run or its history, or else an array of operations and a model object",
    { hint: "Await the run first: expect(await recordHistory(...)).toBeLinearizable()." },
  );
}
