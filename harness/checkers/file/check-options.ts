import type { Duration } from "../../core/time/duration.ts";
import { unknownName } from "../../core/unknown-name.ts";
import type { Json } from "../../core/values/json.ts";
import { amountIn } from "../../core/values/units.ts";
import type { Checker } from "../../core/verdicts/checker.ts";
import { CONSISTENCY_MODELS, type ConsistencyModel } from "../../core/verdicts/consistency.ts";
import type { KeyIn } from "../../history/reading/keys.ts";
import { transactionModelsNamed } from "../transactions/transaction-models.ts";
import { type GivenOptions, modelNamed } from "./given-options.ts";

/** The options of `check` that the API and the command line have in the same form. */
export interface CheckSettings {
  /** Consistency models that must hold, as for `--claims`. */
  readonly claims?: readonly string[] | undefined;
  /** Transaction models that must hold, as for `--consistency-models`. */
  readonly consistencyModels?: readonly string[] | undefined;
  /** For `rw-register`: assume that writes follow reads within a transaction. Default: false. */
  readonly wfrKeys?: boolean | undefined;
  /** For `rw-register`: assume that each key is sequentially consistent. Default: false. */
  readonly sequentialKeys?: boolean | undefined;
  /** For `rw-register`: assume that each key is linearizable. Default: false. */
  readonly linearizableKeys?: boolean | undefined;
  /** For `set-full`: a read may return an element more than once. Default: false. */
  readonly allowDuplicates?: boolean | undefined;
  /** For `bank`: accounts may be overdrawn. Default: false. */
  readonly allowNegativeBalances?: boolean | undefined;
  /** For `bank`: the sum of all balances. */
  readonly totalAmount?: number | undefined;
  /** Whether to check or skip a read of null from a register that never holds null. Default: `"unknown"`, which skips it. */
  readonly nilReads?: "unknown" | "value" | undefined;
  /** The time limit of each checker, in seconds. Default: the run's limit, or 60. */
  readonly checkerTimeout?: Duration | undefined;
  /** For `list-append` and `rw-register`: valid means that no anomaly was found, even if a model is undecided. Default: false. */
  readonly allowUndecided?: boolean | undefined;
  /** The format of the file, as for `--format`. Default: detected. */
  readonly format?: string | undefined;
  /** Where the keys are, as for `--key-in`. Default: detected. */
  readonly keyIn?: KeyIn | undefined;
  /** Field names in the file, as for `--field`: `{ key: "register" }`. */
  readonly fields?: Readonly<Record<string, string>> | undefined;
  /** Operation names in the file, as for `--op`: `{ increment: "add" }`. */
  readonly ops?: Readonly<Record<string, string>> | undefined;
}

export interface HistoryOptions extends CheckSettings {
  /** Default: the checker that fits the data. */
  readonly checkers?: readonly (Checker | string)[] | undefined;
  readonly model?: string | undefined;
  readonly initial?: Json | undefined;
  /** The default of `claims` for a file. */
  readonly claimsOfRun: (file: string) => Promise<readonly ConsistencyModel[] | null>;
}

/** Whether the options replace the checkers of a run's plan. */
export function selectsCheckers(options: HistoryOptions): boolean {
  const { checkers, claims, consistencyModels, initial, model } = options;
  return [checkers, claims, consistencyModels, initial, model].some((it) => it !== undefined);
}

/** @throws UsageError for an unknown model. */
export function givenIn(options: HistoryOptions): GivenOptions {
  const { claims, consistencyModels } = options;
  const { linearizableKeys = false, sequentialKeys = false, wfrKeys = false } = options;
  const assumes = wfrKeys || sequentialKeys || linearizableKeys;
  return {
    model: modelNamed(options.model),
    initial: options.initial,
    claims: claims && parseClaims(claims.join(",")),
    consistencyModels: consistencyModels && transactionModelsNamed(consistencyModels.join(",")),
    assumptions: assumes ? { wfrKeys, sequentialKeys, linearizableKeys } : undefined,
    allowDuplicates: options.allowDuplicates || undefined,
    allowNegativeBalances: options.allowNegativeBalances || undefined,
    totalAmount: options.totalAmount,
  };
}

export function timeoutMsOf({ checkerTimeout = 60 }: CheckSettings): number {
  return Math.ceil((amountIn("seconds", checkerTimeout) ?? Number(checkerTimeout)) * 1_000);
}

/** The consistency models that a history must satisfy. */
export interface Claims {
  /** Null if unspecified. */
  readonly models: readonly ConsistencyModel[] | null;
  /** Where the models came from. */
  readonly source: "--claims" | "plan.json" | "none";
}

/** @throws UsageError for an unknown model. */
export function parseClaims(text: string): readonly ConsistencyModel[] {
  return text.split(",").map((part) => {
    const name = part.trim();
    const model = CONSISTENCY_MODELS.find((each) => each === name);
    if (model === undefined) throw unknownName("consistency model", name, CONSISTENCY_MODELS);
    return model;
  });
}

/** @param file null if the history is read from stdin. */
export async function claimsOn(
  file: string | null,
  { claims, claimsOfRun }: HistoryOptions,
): Promise<Claims> {
  if (claims !== undefined) return { models: parseClaims(claims.join(",")), source: "--claims" };
  const models = file === null ? null : await claimsOfRun(file);
  return { models, source: models === null ? "none" : "plan.json" };
}
