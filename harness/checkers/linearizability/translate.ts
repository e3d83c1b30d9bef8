import type { Step } from "porcupine-ts";
import type { UsageError } from "../../core/errors.ts";
import type { History, Operation as HistoryOperation } from "../../core/history.ts";
import { canonicalJson, type Json } from "../../core/json.ts";
import { errorName, type Op } from "../../core/op.ts";
import { joinText, opRef, type Text, text } from "../../core/text.ts";
import { wrongLine } from "../../core/wrong-line.ts";

/** The register or map entry that an operation is about; operations without a key share one. */
export function keyText(invoke: Op): string | undefined {
  return invoke.key === undefined ? undefined : canonicalJson(invoke.key);
}

/** What verdicts call the register or map entry of a `keyText`. */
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
 * When an operation was open, in history indexes.
 *
 * Indexes, not times: the recorder writes an operation's completion before it lets anything begin that was caused by
 * it, so the order of lines is an order in which things happened, without ties. Times are nanoseconds of a clock that
 * ticks in steps, and in imported logs may be missing or from several machines. An operation that is not known to have
 * ended may take effect at any later time.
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

/** True when a failed cas says that it found another value, and not only that it did not happen. */
export function foundOtherValue({ completion }: HistoryOperation): boolean {
  return completion !== null && hasOtherValue(completion);
}

/** The same of its completion alone. */
export function hasOtherValue(completion: {
  readonly type: Op["type"];
  readonly error?: Json | undefined;
}): boolean {
  return completion.type === "fail" && errorName(completion) === "precondition-failed";
}

/** @throws UsageError when the value of a cas is not `[from, to]`. */
export function casValues(invoke: Op): readonly [Json, Json] {
  const { value } = invoke;
  if (Array.isArray(value) && value.length === 2) return value as unknown as readonly [Json, Json];
  throw wrongLine(
    invoke,
    `a cas carries ${canonicalJson(value)}`,
    "The value of a cas is [from, to].",
  );
}

/**
 * The value that a `delete` writes: what a missing key reads as. That is null if any operation found null. Otherwise it is the
 * initial value, because some clients report a missing key as 0 or "".
 */
export function deletedValue({ ops }: History, initial: Json): Json {
  const foundNull = ({ f, observed, type, value }: Op) =>
    observed === null ||
    (type === "ok" && f === "read" && value === null) ||
    (f === "cas" && Array.isArray(value) && value[0] === null);
  return initial === null || ops.some(foundNull) ? null : initial;
}

/** What judges histories of this operation. */
const JUDGES: Readonly<Record<string, string>> = {
  txn: "--checker list-append judges transactions on lists, --checker rw-register those on registers",
  add: "--checker set-full judges sets, --checker counter counters",
  enqueue: "--checker queue judges queues",
  transfer: "--checker bank judges banks",
  acquire: "--model mutex is a lock",
  get: "--model kv holds strings",
};

export function unknownOperation(invoke: Op, model: string, known: readonly string[]): UsageError {
  const cure = JUDGES[invoke.f] ?? "Check with another model, or another checker";
  const hint = `Model ${model} knows ${known.join(", ")}. ${cure}.`;
  return wrongLine(invoke, `model ${model} does not know '${invoke.f}'`, hint);
}
