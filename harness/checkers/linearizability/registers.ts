import {
  type CasInput,
  casRegister,
  type Operation,
  type ReadInput,
  type RegisterOutput,
  type RegisterState,
  type WriteInput,
} from "porcupine-ts";
import {
  type History,
  type Operation as HistoryOperation,
  outcomeOf,
} from "../../core/history/history.ts";
import type { Op } from "../../core/history/op.ts";
import type { Json } from "../../core/values/json.ts";
import { JsonNumbers } from "../../core/values/json-numbers.ts";
import { opRef, type Text, text } from "../../core/verdicts/text.ts";
import { missingKeyText, ZERO_VALUES } from "../never-written.ts";
import type { SingleKeyOp } from "./scans.ts";
import { type Subject, translateAll } from "./subject.ts";
import {
  casValues,
  deletedValue,
  foundOtherValue,
  keyText,
  span,
  unknownOperation,
} from "./translate.ts";

type Keyed = {
  readonly key: string | undefined;
  readonly isDelete?: true;
  readonly recordedAs?: string | undefined;
};
type RegisterInput = (ReadInput | WriteInput | CasInput) & Keyed;
type RegisterOperation = Operation<RegisterInput, RegisterOutput>;

const KNOWN = {
  register: ["read", "write", "delete"],
  "cas-register": ["read", "write", "cas", "delete"],
} as const;

/** One register for each key, all with the same initial value. A delete is a write of `deletedValue`. */
export function registerSubject(
  history: History,
  name: "register" | "cas-register",
  initial: Json,
  deleted = deletedValue(history, initial),
): Subject<RegisterState, RegisterInput, RegisterOutput> {
  const values = new JsonNumbers();
  const registers = casRegister(values.numberOf(initial), {
    describeValue: (value) => values.textOf(value as number),
  });
  return {
    model: {
      ...registers,
      name,
      partition: (input: RegisterInput) => input.key,
      describeOperation: (input: RegisterInput, output) =>
        input.isDelete
          ? "delete"
          : registers
              .describeOperation(input, output)
              .replace(/^\w+/, (f) => input.recordedAs ?? f),
    },
    operations: translateAll(history, (operation) => {
      const known: readonly string[] = KNOWN[name];
      const { f, recordedAs }: SingleKeyOp = operation.invoke;
      if (!known.includes(f) && !known.includes(recordedAs ?? f))
        throw unknownOperation(operation.invoke, name, known);
      return translate(operation, values, deleted);
    }),
    remarks: (operation) => [
      ...failedWrites(history, values, operation),
      ...missingKey(values, operation),
    ],
  };
}

function translate(
  operation: HistoryOperation,
  values: JsonNumbers,
  deleted: Json,
): RegisterOperation | null {
  const { invoke, completion } = operation;
  const outcome = outcomeOf(operation);
  const key = keyText(invoke);
  const { recordedAs }: SingleKeyOp = invoke;
  if (invoke.f === "read") {
    if (outcome !== "ok" || completion === null) return null;
    return registerOperation(
      operation,
      { f: "read", key, recordedAs },
      values.numberOf(completion.value),
    );
  }
  if (invoke.f === "write") {
    if (outcome === "fail") return null;
    const value = values.numberOf(invoke.value);
    return registerOperation(operation, { f: "write", value, key }, null);
  }
  if (invoke.f === "delete") {
    if (outcome === "fail") return null;
    const value = values.numberOf(deleted);
    return registerOperation(operation, { f: "write", value, key, isDelete: true }, null);
  }
  if (outcome === "fail" && !foundOtherValue(operation)) return null;
  const [from, to] = casValues(invoke);
  return registerOperation(
    operation,
    { f: "cas", from: values.numberOf(from), to: values.numberOf(to), key, recordedAs },
    outcome !== "fail" || whatItFound(completion, values),
  );
}

/** Avoids object spread, which is too slow to run once per operation. */
function registerOperation(
  operation: HistoryOperation,
  input: RegisterInput,
  output: RegisterOutput,
): RegisterOperation {
  const { call, id, process, return: end } = span(operation);
  return { id, process, call, return: end, input, output };
}

function whatItFound(completion: Op | null, values: JsonNumbers): false | { observed: number } {
  const observed = completion?.observed;
  return observed === undefined ? false : { observed: values.numberOf(observed) };
}

/** Writes that failed, and whose value was read nevertheless. */
function failedWrites(
  history: History,
  values: JsonNumbers,
  { input, output }: RegisterOperation,
): readonly Text[] {
  const read = input.f === "read" ? output : input.f === "cas" ? input.from : undefined;
  return history.operations
    .filter(
      (operation) => outcomeOf(operation) === "fail" && keyText(operation.invoke) === input.key,
    )
    .filter(({ invoke }) => written(invoke, values) === read)
    .map(
      ({ invoke }: { invoke: SingleKeyOp }) =>
        text`${invoke.recordedAs ?? invoke.f} (${opRef(invoke.index)}) would have written it, but definitely failed`,
    );
}

/** Adds a hint if the read returned a zero value, which may mean that the key was missing. */
function missingKey(values: JsonNumbers, { input, output }: RegisterOperation): readonly string[] {
  const isMissing = ZERO_VALUES.some((value) => values.numberOf(value) === output);
  if (input.f !== "read" || !isMissing) return [];
  return [missingKeyText(values.textOf(Number(output)), "missing (error 20) or null")];
}

function written(invoke: Op, values: JsonNumbers): number | undefined {
  if (invoke.f === "write") return values.numberOf(invoke.value);
  return invoke.f === "cas" ? values.numberOf(casValues(invoke)[1]) : undefined;
}
