import {
  growOnlySet,
  type Model,
  type SetInput,
  type SetOptions,
  type SetOutput,
  type SetState,
  set,
  setOfElements,
} from "porcupine-ts";
import {
  type History,
  type Operation as HistoryOperation,
  outcomeOf,
} from "../../core/history/history.ts";
import { lineOf } from "../../core/history/op.ts";
import { type SkippedItem, SkippedOperations } from "../../core/history/skipped.ts";
import type { Json } from "../../core/values/json.ts";
import { JsonNumbers } from "../../core/values/json-numbers.ts";
import { type Exchange, initialElements, type Keyed, list, perKey, wrongValue } from "./per-key.ts";
import type { Subject } from "./subject.ts";
import { unknownOperation } from "./translate.ts";
import { answeredWrites, resultOfWrite } from "./write-results.ts";

const KNOWN = ["add", "remove", "contains", "read"] as const;

/**
 * One set per key. Add, remove and contains are invoked with the element. Contains returns a boolean, and read returns
 * all elements. Add and remove may return whether they changed the set. If the history has no reads, each element is checked separately.
 */
export function setSubject(
  history: History,
  initial: Json,
): Subject<SetState, Keyed<SetInput>, SetOutput> {
  const values = new JsonNumbers();
  const options: SetOptions = {
    initial: initialElements("set", initial).map((element) => values.numberOf(element)),
    describeValue: (value) => values.textOf(value as number),
  };
  const isRead = has(history, "read");
  const whole = has(history, "remove") ? set(options) : growOnlySet(options);
  // The cast is safe: the history has no operations that the chosen model lacks.
  const model = (isRead ? whole : setOfElements(options)) as Model<SetState, SetInput, SetOutput>;
  const changes = changeResults(history).checked;
  const subject = perKey(history, model, (operation) => translate(operation, values, changes));
  if (isRead) return subject;
  const partition = (input: Keyed<SetInput>) => nameOfElement(input, values);
  return { ...subject, model: { ...model, partition }, nameOfPartition: String };
}

/**
 * Whether each add and remove changed its set, by the index of its invocation. A result that never varies may be an
 * acknowledgment or an unset field.
 */
function changeResults(history: History) {
  const checked = new Map<number, boolean>();
  const unchecked: HistoryOperation[] = [];
  for (const f of ["add", "remove"]) {
    const own = answeredWrites(history, [f]).filter((it) => typeof resultOfWrite(it) === "boolean");
    const varies = new Set(own.map(resultOfWrite)).size > 1;
    for (const it of own)
      if (varies) checked.set(it.invoke.index, resultOfWrite(it) === true);
      else unchecked.push(it);
  }
  return { checked, unchecked };
}

/** Counts the adds and removes that returned false, unless the checker uses that result. */
export function uncheckedChanges(history: History, usesResults: boolean): readonly SkippedItem[] {
  const { checked, unchecked } = changeResults(history);
  const others = unchecked.filter((it) => resultOfWrite(it) === false);
  const why =
    "only --model set checks whether it changed the set, and only if some return true and others false";
  const tally = new SkippedOperations();
  const all = [...others.map(({ invoke }) => invoke.index), ...(usesResults ? [] : checked.keys())];
  for (const index of all.sort((a, b) => a - b))
    tally.add(
      { what: "result of an add or remove", why, mayHide: false },
      lineOf(history.positionOf(index)),
    );
  return tally.all;
}

function has(history: History, f: SetInput["f"]): boolean {
  return history.operations.some(({ invoke }) => invoke.f === f);
}

function nameOfElement(input: Keyed<SetInput>, values: JsonNumbers): string {
  const element = input.f === "read" ? "" : values.textOf(input.value as number);
  return `Element ${element}${input.key === undefined ? "" : ` of key ${input.key}`}`;
}

function translate(
  operation: HistoryOperation,
  values: JsonNumbers,
  changes: ReadonlyMap<number, boolean>,
): Exchange<SetInput, SetOutput> | null {
  const { invoke, completion } = operation;
  const f = KNOWN.find((name) => name === invoke.f);
  if (f === undefined) throw unknownOperation(invoke, "set", KNOWN);
  const outcome = outcomeOf(operation);
  if (outcome === "fail") return null;
  const isOver = outcome === "ok" && completion !== null;
  switch (f) {
    case "read": {
      if (!isOver) return null;
      const elements = list(completion, "the list of all elements");
      return { input: { f }, output: elements.map((element) => values.numberOf(element)) };
    }
    case "contains": {
      if (!isOver) return null;
      if (typeof completion.value !== "boolean")
        throw wrongValue(completion, completion.value, "true or false");
      return { input: { f, value: values.numberOf(invoke.value) }, output: completion.value };
    }
    case "add":
    case "remove":
      return {
        input: { f, value: values.numberOf(invoke.value) },
        output: changes.get(invoke.index) ?? null,
      };
  }
}
