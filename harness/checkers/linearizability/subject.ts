import type { Model, Operation } from "porcupine-ts";
import type { History, Operation as HistoryOperation } from "../../core/history/history.ts";
import type { Text } from "../../core/verdicts/text.ts";

/** A history, translated into the operations of a model. */
export interface Subject<State, Input, Output> {
  readonly model: Model<State, Input, Output>;
  readonly operations: readonly Operation<Input, Output>[];
  /** Extra explanation for a counterexample that consists of this operation alone. */
  readonly remarks: (operation: Operation<Input, Output>) => readonly Text[];
  /** Names a partition at the start of a sentence. Default: "The history", or the key. */
  readonly nameOfPartition?: (partition: unknown) => string;
}

/** Translates all operations, and omits those for which `translate` returns null. */
export function translateAll<Input, Output>(
  history: History,
  translate: (operation: HistoryOperation) => Operation<Input, Output> | null,
): readonly Operation<Input, Output>[] {
  const translated: Operation<Input, Output>[] = [];
  for (const operation of history.operations) {
    const one = translate(operation);
    if (one !== null) translated.push(one);
  }
  return translated;
}
