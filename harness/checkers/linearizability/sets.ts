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
import type { Json } from "../../core/values/json.ts";
import { JsonNumbers } from "../../core/values/json-numbers.ts";
import { type Exchange, initialElements, type Keyed, list, perKey, wrongValue } from "./per-key.ts";
import type { Subject } from "./subject.ts";
import { unknownOperation } from "./translate.ts";

const KNOWN = ["add", "remove", "contains", "read"] as const;

/**
 * One set per key. Add, remove and contains are invoked with the element. Contains returns a boolean, and read returns
 * all elements. If the history has no reads, each element is checked separately.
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
  const subject = perKey(history, model, (operation) => translate(operation, values));
  if (isRead) return subject;
  const partition = (input: Keyed<SetInput>) => nameOfElement(input, values);
  return { ...subject, model: { ...model, partition }, nameOfPartition: String };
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
      return { input: { f, value: values.numberOf(invoke.value) }, output: null };
  }
}
