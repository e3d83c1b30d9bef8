import type { Step } from "porcupine-ts";
import type { UsageError } from "../../core/errors.ts";
import type { History, Operation as HistoryOperation } from "../../core/history/history.ts";
import { errorName, type Op } from "../../core/history/op.ts";
import { wrongLine } from "../../core/history/wrong-line.ts";
import { canonicalJson, isPair, type Json } from "../../core/values/json.ts";
import { joinText, opRef, type Text, text } from "../../core/verdicts/text.ts";

/** The register or map entry that an operation is about; operations without a key share one. */
export function keyText(invoke: Op): string | undefined {
  return invoke.key === undefined ? undefined : canonicalJson(invoke.key);
}

/** The name that results use for the register or map entry with this `keyText`. */
export function nameOfKey(key: unknown): string {
  if (typeof key !== "string") return "The history";
  return `Key ${key.startsWith('"') ? JSON.parse(key) : key}`;
}

/** A step of an explanation. It names operations as in `write (line 7) of 3`, because `write 7 of 3` would be ambiguous. */
export function textOfStep(step: Step): Text {
  return joinText(
    step.map((part) => (typeof part === "string" ? part : text`(${opRef(part.id)})`)),
    "",
  );
}

/**
 * Returns an operation's interval as history indexes.
 * The recorder writes a completion before anything that it causes can start, so line order is a real-time order without
 * ties. Timestamps are coarse, and in imported logs they may be missing or come from several machines. An operation
 * that is not known to have completed may take effect at any later time.
 */
export function span({ invoke, completion }: HistoryOperation): {
  readonly id: number;
  readonly process: number | string;
  readonly call: number;
  readonly return: number | null;
} {
  const open = completion === null || completion.type === "info";
  const { index, process } = invoke;
  return { id: index, process, call: index, return: open ? null : completion.index };
}

/** Whether a failed cas reports that it found a different value, and not just that it had no effect. */
export function foundOtherValue({ completion }: HistoryOperation): boolean {
  return completion !== null && hasOtherValue(completion);
}

/** Like {@link foundOtherValue}, given only the completion. */
export function hasOtherValue(completion: {
  readonly type: Op["type"];
  readonly error?: Json | undefined;
}): boolean {
  return completion.type === "fail" && errorName(completion) === "precondition-failed";
}

/** @throws UsageError when the value of a cas is not `[from, to]`. */
export function casValues(invoke: Op): readonly [Json, Json] {
  const { value } = invoke;
  if (isPair(value)) return value;
  throw wrongLine(
    invoke,
    `a cas has the value ${canonicalJson(value)}`,
    "The value of a cas is [from, to].",
  );
}

/**
 * The value that a `delete` writes: what a missing key reads as. That is null if any operation found null. Otherwise it is the
 * initial value, because some clients report a missing key as 0 or "".
 */
export function deletedValue(history: History, initial: Json): Json {
  if (initial === null) return null;
  const { lineCount, lines } = history;
  for (let at = 0; at < lineCount; at++) {
    const value = lines.value(at);
    const foundNull =
      lines.observed(at) === null ||
      (lines.type(at) === "ok" && lines.f(at) === "read" && value === null) ||
      (lines.f(at) === "cas" && Array.isArray(value) && value[0] === null);
    if (foundNull) return null;
  }
  return initial;
}

/** The checker or model to suggest for an unsupported operation. */
const HINTS: Readonly<Record<string, string>> = {
  txn: "Use --checker list-append for transactions on lists, or --checker rw-register for registers",
  add: "Use --checker set-full for sets, or --checker counter for counters",
  enqueue: "Use --checker queue for queues",
  transfer: "Use --checker bank for transfers",
  acquire: "Use --model mutex for locks",
  get: "Use --model kv for strings",
};

export function unknownOperation(invoke: Op, model: string, known: readonly string[]): UsageError {
  const advice = HINTS[invoke.f] ?? "Check with another model, or another checker";
  const hint = `Model ${model} supports ${known.join(", ")}. ${advice}.`;
  return wrongLine(invoke, `model ${model} does not support '${invoke.f}'`, hint);
}
