import { type CheckOptions, checkHistory, type RecordedHistory } from "porcupine-ts";
import { UsageError } from "../../core/errors.ts";
import type { History } from "../../core/history/history.ts";
import { CHECKER_MEMORY_MB } from "../../core/plans/limits.ts";
import type { Json } from "../../core/values/json.ts";
import type { Validity } from "../../core/verdicts/verdict.ts";
import { modelNamed } from "../file/given-options.ts";
import { type AnyModel, completeModel } from "./custom-model.ts";
import { checkLinearizable } from "./linearizable.ts";
import type { LinearizableModelName } from "./models.ts";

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
  if (Array.isArray(received) && typeof model !== "string") {
    const { message, result } = checkHistory(received, completeModel(model), options);
    return { message, valid: result === "unknown" ? result : result === "ok" };
  }
  const history =
    (received as { history?: History } | null)?.history ?? (received as History | null);
  if (history?.operations === undefined)
    throw new UsageError(
      "toBeLinearizable needs a run or its history, or else an array of operations and a model object",
      { hint: "Await the run first: expect(await recordHistory(...)).toBeLinearizable()." },
    );
  if (typeof model === "string") modelNamed(model);
  const { initial = null, memoryMb = CHECKER_MEMORY_MB, timeoutMs = TIMEOUT_MS } = options;
  const result = checkLinearizable(history, { model, initial }, { memoryMb, timeoutMs });
  const { findings = [], reason = "The history is linearizable.", valid } = result;
  const details = findings.map((it) => it.message).filter((it) => !reason.endsWith(it));
  return { valid, message: [reason, ...details].join("\n\n") };
}
