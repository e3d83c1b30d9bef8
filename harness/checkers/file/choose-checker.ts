import { UsageError } from "../../core/errors.ts";
import { findNamed } from "../../core/find-named.ts";
import type { History } from "../../core/history/history.ts";
import { LADDER } from "../consistency/ladder/ladder.ts";
import { LINEARIZABLE } from "../linearizability/linearizable.ts";
import type { LinearizableModelName } from "../linearizability/models.ts";
import type { NamedChecker } from "../named-checker.ts";
import { CHECKERS, REGISTER_CHECKERS } from "../registry.ts";
import { type DataType, dataTypeOf, REGISTERS } from "./data-type.ts";
import type { GivenOptions } from "./given-options.ts";

/** What Faultline chose because the user left it open. */
export interface Chosen {
  readonly checker: string;
  /** Only for `linearizable`. */
  readonly model?: LinearizableModelName;
  /** What the history contains. */
  readonly reason: string;
}

export interface Selection {
  readonly checker: NamedChecker;
  /** Only for `linearizable`. */
  readonly model?: LinearizableModelName;
  /** Null if the user chose everything. */
  readonly chosen: Chosen | null;
}

/**
 * The checker and model for a history: those that the user named, or else those that fit the data.
 * @throws UsageError if the data is ambiguous, or if a register checker is named for another data type.
 */
export function chooseChecker(
  history: History,
  named: NamedChecker | undefined,
  given: GivenOptions,
): Selection {
  const file = history.facts.file ?? "The history";
  return selectionFor(() => dataTypeOf(history, given.initial ?? null), file, named, given);
}

/** The same for a history whose data type is known without holding all of it. */
export function selectionFor(
  typeOf: () => DataType,
  file: string,
  named: NamedChecker | undefined,
  given: GivenOptions,
): Selection {
  const { model } = given;
  const checker = named ?? (model === undefined ? undefined : LINEARIZABLE);
  const isLeftOpen = checker === undefined || (checker === LINEARIZABLE && model === undefined);
  if (!isLeftOpen) {
    const selection = {
      checker,
      ...(checker === LINEARIZABLE && model && { model }),
      chosen: null,
    };
    if (!isOfRegisters(selection)) return selection;
    const type = typeOf();
    if (type === REGISTERS) return selection;
    throw refusal(`${file} cannot be checked as registers`, type);
  }
  const type = typeOf();
  const found = checker ?? defaultChecker(type, given);
  if (found === undefined) throw refusal(`Cannot choose a checker for ${file}`, type);
  const reason = `the history has ${type.has}`;
  if (found !== LINEARIZABLE) return { checker: found, chosen: { checker: found.name, reason } };
  if (type.model === undefined)
    throw refusal(`Cannot choose a linearizability model for ${file}`, type);
  const chosen = { checker: found.name, model: type.model, reason };
  return { checker: found, model: type.model, chosen };
}

/** Whether the selection reads the history as plain registers. */
export function isOfRegisters({ checker, model }: Omit<Selection, "chosen">): boolean {
  if (checker === LINEARIZABLE)
    return ["register", "cas-register", "atomic-scans"].includes(model ?? "");
  return REGISTER_CHECKERS.includes(checker);
}

export function chosenText({ checker, model, reason }: Chosen): string {
  return `chose ${flagsFor(checker, model)}, because ${reason}`;
}

function defaultChecker(type: DataType, given: GivenOptions): NamedChecker | undefined {
  if (given.claims !== undefined && type === REGISTERS) return LADDER;
  const name = (given.consistencyModels && type.transactionChecker) ?? type.checker;
  return name === undefined ? undefined : findNamed("checker", name, CHECKERS);
}

function flagsFor(checker: string | undefined, model: string | undefined): string {
  return `--checker ${checker}${checker === LINEARIZABLE.name ? ` --model ${model}` : ""}`;
}

function refusal(problem: string, { checker, has, hint, model }: DataType): UsageError {
  return new UsageError(`${problem}: it has ${has}`, {
    hint: hint ?? `Use ${flagsFor(checker, model)}.`,
  });
}
