import { casRegister, type RegisterOutput, RegisterStream, type StreamVerdict } from "porcupine-ts";
import type { Op } from "../../core/history/op.ts";
import { NEMESIS, type Process } from "../../core/ids.ts";
import { canonicalJson, type Json } from "../../core/values/json.ts";
import { type DraftResult, type Positions, renderResult } from "../../core/verdicts/render.ts";
import { joinText, text } from "../../core/verdicts/text.ts";
import type { CheckerResult } from "../../core/verdicts/verdict.ts";
import {
  casValues,
  hasOtherValue,
  keyText,
  nameOfKey,
  textOfStep,
  unknownOperation,
} from "./translate.ts";

type Stream = RegisterStream<unknown, RegisterInput, RegisterOutput>;
type RegisterInput = Parameters<ReturnType<typeof casRegister>["step"]>[1];

const KNOWN = ["read", "write", "cas"];

/**
 * Checks a register history line by line, keeping little state per key. `take` returns null until it finds a violation
 * or cannot decide. It cannot decide if a value is written twice, which requires the full history.
 * @throws UsageError for an operation that registers do not support.
 */
export class RegisterHistoriesStream {
  readonly #initial: Json;
  readonly #positions: Positions;
  readonly #streams = new Map<string | undefined, Stream>();
  readonly #open = new Map<Process, Op>();
  operationCount = 0;

  constructor(initial: Json, positions: Positions) {
    this.#positions = positions;
    this.#initial = initial;
  }

  /** How many values are held, over all keys. */
  get heldCount(): number {
    let count = 0;
    for (const stream of this.#streams.values()) count += stream.heldCount;
    return count;
  }

  take(op: Op): CheckerResult | null {
    if (op.process === NEMESIS) return null;
    const invoke = op.type === "invoke" ? op : this.#open.get(op.process);
    if (!invoke) return null;
    const stream = this.#streamOf(invoke);
    if (op.type === "invoke") {
      this.#open.set(op.process, op);
      this.operationCount++;
      stream.call(op.index, inputOf(op), op.process);
    } else {
      this.#open.delete(op.process);
      complete(stream, invoke, op);
    }
    const result = resultOf(stream.verdict, invoke);
    return result && renderResult(result, this.#positions);
  }

  #streamOf(invoke: Op): Stream {
    if (!KNOWN.includes(invoke.f)) throw unknownOperation(invoke, "cas-register", KNOWN);
    const key = keyText(invoke);
    const known = this.#streams.get(key);
    if (known) return known;
    const model = casRegister(textOf(this.#initial), { describeValue: String });
    const stream: Stream = new RegisterStream({
      ...model,
      // With `describeId`, steps name an operation by its description followed by its id.
      describeId: String,
    });
    this.#streams.set(key, stream);
    return stream;
  }
}

function inputOf(invoke: Op): RegisterInput {
  if (invoke.f === "read") return { f: "read" };
  if (invoke.f === "write") return { f: "write", value: textOf(invoke.value) };
  const [from, to] = casValues(invoke);
  return { f: "cas", from: textOf(from), to: textOf(to) };
}

function complete(stream: Stream, invoke: Op, completion: Op): void {
  const { index, f } = invoke;
  if (completion.type === "info") stream.crash(index);
  else if (completion.type === "ok")
    stream.return(index, f === "read" ? textOf(completion.value) : f === "cas");
  else if (f === "cas" && hasOtherValue(completion)) {
    const { observed } = completion;
    stream.return(index, observed === undefined ? false : { observed: textOf(observed) });
  } else stream.withdraw(index);
}

/** Canonical JSON serves both as a value's identity and as its display text. */
function textOf(value: Json): string {
  return canonicalJson(value);
}

function resultOf(verdict: StreamVerdict, invoke: Op): DraftResult | null {
  switch (verdict.result) {
    case "ok":
      return null;
    case "unknown":
      return { valid: "unknown", reason: verdict.reason };
    case "illegal": {
      const { key } = invoke;
      const steps = verdict.steps.map(textOfStep);
      const reason = text`${nameOfKey(keyText(invoke))} is not linearizable: ${steps[0] ?? ""}`;
      const message = joinText(steps, "\n");
      const finding = { anomaly: "nonlinearizable", message, ops: verdict.ids };
      return {
        valid: false,
        reason,
        findings: [key === undefined ? finding : { ...finding, key }],
      };
    }
  }
}
