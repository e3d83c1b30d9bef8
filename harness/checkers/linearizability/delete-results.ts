import type { Model } from "porcupine-ts";
import type { History } from "../../core/history/history.ts";
import { lineOf, type Op } from "../../core/history/op.ts";
import { type SkippedItem, SkippedOperations } from "../../core/history/skipped.ts";
import type { Json } from "../../core/values/json.ts";
import { isExcerpt } from "../../history/reading/missing-invocations.ts";
import { plainName } from "../../history/reading/records/field-names.ts";
import { flagIn } from "../../history/reading/records/outcomes.ts";
import type { Subject } from "./subject.ts";
import { resultOfWrite } from "./write-results.ts";

/** "deleted" is also a common acknowledgment, so it counts only like a result of true. */
const FOUND_WORDS = new Map([
  ...["deleted", "removed", "found"].map((word) => [word, true] as const),
  ...["notfound", "keynotfound", "nokey", "nosuchkey", "missing", "absent"].map(
    (word) => [word, false] as const,
  ),
]);

/** `exists` is null if the history leaves it open. */
type WithExistence<State> = { readonly state: State; readonly exists: boolean | null };
type WithResult<Input> = {
  readonly input: Input;
  readonly found: boolean | undefined;
  readonly existsAfter: boolean | null;
};

/** Adds to a model of keys that a delete finds its key exactly if the key exists. */
export function withDeleteResults<State, Input, Output>(
  history: History,
  { model, operations }: Subject<State, Input, Output>,
  initial: Json,
): Subject<WithExistence<State>, WithResult<Input>, Output> {
  const results = deleteResults(history);
  const after = new Map(
    history.operations.map(({ invoke }) => [invoke.index, existsAfter(invoke)]),
  );
  const startsEmpty = initial === null && !isExcerpt(history.facts.setAside);
  const extended: Model<WithExistence<State>, WithResult<Input>, Output> = {
    name: model.name,
    init: { state: model.init, exists: startsEmpty ? false : null },
    step(before, { existsAfter, found, input }, output) {
      if (found !== undefined && before.exists === !found) return null;
      const state = model.step(before.state, input, output);
      if (state === null) return null;
      return model.readOnly?.(input, output) ? before : { state, exists: existsAfter };
    },
    stateKey: ({ exists, state }) => `${exists} ${model.stateKey(state)}`,
    partition: ({ input }) => model.partition?.(input),
    readOnly: ({ input }, output) => model.readOnly?.(input, output) ?? false,
    inputKey: (input) => JSON.stringify(input),
    describeOperation: ({ found, input }, output) =>
      `${model.describeOperation(input, output)}${found === undefined ? "" : ` -> ${found ? "found" : "not found"}`}`,
    describeState: ({ exists, state }) =>
      exists === false ? "missing" : model.describeState(state),
  };
  return {
    model: extended,
    operations: operations.map((it) => ({
      ...it,
      input: { input: it.input, found: results.get(it.id), existsAfter: after.get(it.id) ?? null },
    })),
    remarks: () => [],
  };
}

/** Some stores treat a write of an empty value as a delete. */
function existsAfter({ f, value }: Op): boolean | null {
  const written = f === "cas" && Array.isArray(value) ? value[1] : value;
  return f !== "delete" && (written === null || written === "" ? null : true);
}

/** Whether each delete found its key, by the index of its invocation. Only deletes that clearly say so are included. */
export function deleteResults(history: History): ReadonlyMap<number, boolean> {
  const all = history.view(answeredDeletes);
  const has = (value: Json) => all.some(({ end }) => end.value === value);
  // A result that is always true may be an acknowledgment, and one that is always false or 0 an unset field.
  const varies = new Set(all.map(({ found }) => found)).size > 1;
  const mayBeOldValue = [0, false].some(
    (it) => has(it) && history.ops.some((op) => isWriteOf(op, it)),
  );
  const isClear = (varies || has(1)) && !mayBeOldValue;
  return new Map(
    all.filter(({ isStated }) => isStated || isClear).map(({ found, id }) => [id, found]),
  );
}

function isWriteOf({ f, value }: Op, written: Json): boolean {
  return (f === "write" || f === "cas") && [value].flat().includes(written);
}

/** Counts the results of deletes whose meaning is not clear. */
export function uncheckedDeletes(history: History): readonly SkippedItem[] {
  const checked = deleteResults(history);
  const why =
    "it may not say whether the key existed; if it does, write it in a field named found, and omit that field from writes";
  const tally = new SkippedOperations();
  for (const { end, id } of history.view(answeredDeletes))
    if (!checked.has(id))
      tally.add({ what: "result of a delete", why, mayHide: false }, lineOf(end));
  return tally.all;
}

function answeredDeletes(history: History) {
  const { columns, lines } = history;
  if (!lines.fNames.includes("delete")) return [];
  return history
    .operationsWhere((row) => columns.f(row) === "delete")
    .flatMap(({ completion: end, invoke }) => {
      if (end?.type !== "ok") return [];
      const isStated = typeof end.observed === "boolean";
      const result = resultOfWrite({ invoke, completion: end });
      const said = typeof result === "string" ? FOUND_WORDS.get(plainName(result)) : undefined;
      const found =
        said ?? flagIn(isStated ? end.observed : end.value === invoke.value ? null : end.value);
      if (found === undefined) return [];
      return [{ id: invoke.index, end, found, isStated: isStated || said === false }];
    });
}
