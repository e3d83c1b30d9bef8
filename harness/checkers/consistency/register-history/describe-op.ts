import { canonicalJson, type Json } from "../../../core/values/json.ts";
import { opRef, type Text, text } from "../../../core/verdicts/text.ts";
import type { RegisterHistory, RegisterOp } from "./register-history.ts";

/** Describes an operation in a counterexample, with its invocation line: `session 3 wrote 5 to x (line 12)`. */
export function describeOp(history: RegisterHistory, op: RegisterOp): Text {
  return text`session ${op.session} ${actionOf(history, op)} (${opRef(op.callLine)})`;
}

function actionOf(
  history: RegisterHistory,
  { f, isVague, key, valueNotRead, valueRead, valueWritten }: RegisterOp,
): string {
  const name = keyText(history, key);
  if (valueNotRead !== undefined)
    return `found ${valueNotRead === null ? "a value" : `another value than ${valueText(valueNotRead)}`} in ${name}${f === "delete" ? " and deleted it" : ""}`;
  if (isVague) return `found nothing to delete in ${name}`;
  switch (f) {
    case "read":
      return `read ${valueText(valueRead)} from ${name}`;
    case "write":
      return `wrote ${valueText(valueWritten)} to ${name}`;
    case "delete":
      return `deleted ${name}`;
    case "cas":
      return `replaced ${valueText(valueRead)} by ${valueText(valueWritten)} in ${name}`;
  }
}

export function keyText({ keys }: RegisterHistory, key: number): string {
  const value = keys[key] ?? null;
  if (value === null) return "the register";
  return typeof value === "string" ? value : `key ${canonicalJson(value)}`;
}

const LONGEST_VALUE = 60;

function valueText(value: Json): string {
  if (value === null) return "nothing";
  const text = canonicalJson(value);
  return text.length > LONGEST_VALUE ? `${text.slice(0, LONGEST_VALUE)}…` : text;
}
