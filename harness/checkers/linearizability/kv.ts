import {
  type Model,
  type Operation,
  type StringKvInput,
  type StringKvOutput,
  stringKv,
} from "porcupine-ts";
import {
  type History,
  type Operation as HistoryOperation,
  outcomeOf,
} from "../../core/history/history.ts";
import type { Op } from "../../core/history/op.ts";
import { wrongLine } from "../../core/history/wrong-line.ts";
import { canonicalJson } from "../../core/values/json.ts";
import { type Subject, translateAll } from "./subject.ts";
import { casValues, foundOtherValue, keyText, span, unknownOperation } from "./translate.ts";

type KvInput =
  | StringKvInput
  /** `to` is null if the cas found another value. */
  | { readonly f: "cas"; readonly key: string; readonly from: string; readonly to: string | null };

/** It lacks the pruning of `stringKv`, which assumes that only an unconditional write can shorten a string. */
const WITH_CAS: Model<string, KvInput, StringKvOutput> = {
  name: stringKv.name,
  init: stringKv.init,
  stateKey: stringKv.stateKey,
  describeState: stringKv.describeState,
  step(state, input, output) {
    if (input.f !== "cas") return stringKv.step(state, input, output);
    // A missing key and an empty string are one state here, but a cas may tell them apart.
    if (input.to === null) return state !== input.from || state === "" ? state : null;
    return state === input.from ? input.to : null;
  },
  partition: ({ key }) => key,
  readOnly: (input) => input.f === "get" || (input.f === "cas" && input.to === null),
  inputKey: (input) => JSON.stringify(input),
  overwrites: ({ f }) => f === "put" || f === "delete",
  describeOperation: (input, output) =>
    input.f === "cas"
      ? `cas ${input.key} ${canonicalJson(input.from)} ${input.to === null ? "(found another value)" : `to ${canonicalJson(input.to)}`}`
      : stringKv.describeOperation(input, output),
};

/** A map of strings. A get that returns null found no key, which is equivalent to "". */
export function kvSubject(history: History): Subject<string, KvInput, StringKvOutput> {
  return {
    model: history.lines.fNames.includes("cas") ? WITH_CAS : (stringKv as typeof WITH_CAS),
    operations: translateAll(history, translate),
    remarks: () => [],
  };
}

function translate(operation: HistoryOperation): Operation<KvInput, StringKvOutput> | null {
  const { invoke, completion } = operation;
  const { f } = invoke;
  const outcome = outcomeOf(operation);
  const key = keyText(invoke) ?? '""';
  if (f === "get") {
    if (outcome !== "ok" || completion === null) return null;
    return { ...span(operation), input: { f, key }, output: textOf(completion) };
  }
  if (f === "cas") {
    if (outcome === "fail" && !foundOtherValue(operation)) return null;
    const [from = "", to = ""] = casValues(invoke).map((it) =>
      textOf({ ...invoke, value: it ?? "" }),
    );
    return {
      ...span(operation),
      input: { f, key, from, to: outcome === "fail" ? null : to },
      output: null,
    };
  }
  if (f !== "put" && f !== "append" && f !== "delete")
    throw unknownOperation(invoke, "kv", ["get", "put", "append", "delete", "cas"]);
  if (outcome === "fail") return null;
  if (f === "delete") return { ...span(operation), input: { f, key }, output: null };
  return { ...span(operation), input: { f, key, value: textOf(invoke) }, output: null };
}

function textOf(op: Op): string {
  const { f, value } = op;
  if (typeof value === "string") return value;
  if (value === null && f === "get") return "";
  const what = `${f} of ${canonicalJson(value)}, which is not a string`;
  throw wrongLine(op, what, "Model kv holds strings. Check other values with model register.");
}
