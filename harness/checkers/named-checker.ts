import type { Json } from "../core/values/json.ts";
import type { Checker } from "../core/verdicts/checker.ts";
import type { ConsistencyModel, TransactionModel } from "../core/verdicts/consistency.ts";
import type { LinearizableModelName } from "./linearizability/models.ts";
import type { RegisterAssumptions } from "./transactions/versions/register-order.ts";

/** The options that a user gives for checking a recorded history. */
export interface CheckerChoice {
  readonly model: LinearizableModelName;
  /** The state before the first operation. Null if unspecified. */
  readonly initial: Json;
  /** Consistency models that must hold. Null if unspecified. */
  readonly claimed: readonly ConsistencyModel[] | null;
  /** Transaction models that must hold. Null if unspecified. */
  readonly consistencyModels: readonly TransactionModel[] | null;
  /** What the checker may assume about each register. */
  readonly assumptions: RegisterAssumptions;
  /** Sets: a read may return an element more than once. Default: false. */
  readonly allowDuplicates?: boolean | undefined;
  /** Bank: accounts may be overdrawn (Jepsen's `:negative-balances?`). Default: false. */
  readonly allowNegativeBalances?: boolean | undefined;
  /** Bank: the sum of all balances (Jepsen's `:total-amount`). */
  readonly totalAmount?: number | undefined;
}

/** An option that only some checkers use. */
export type CheckerOption =
  | "model"
  | "initial"
  | "claims"
  | "consistencyModels"
  | "assumptions"
  | "allowDuplicates"
  | "allowNegativeBalances"
  | "totalAmount";

/** A checker that can be selected by name: `faultline check --checker NAME`. */
export interface NamedChecker {
  readonly name: string;
  readonly summary: string;
  /** The options that `create` reads. Giving any other option is an error or a warning. Default: none. */
  readonly uses?: readonly CheckerOption[];
  /** Whether the checker only reports measurements, so that it never calls a history valid. Default: false. */
  onlyMeasures?(choice: CheckerChoice): boolean;
  create(choice: CheckerChoice): Checker;
}
