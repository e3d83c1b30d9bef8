import {
  type Attributes,
  type Context,
  ROOT_CONTEXT,
  type Span,
  SpanKind,
  SpanStatusCode,
  type Tracer,
  trace,
} from "@opentelemetry/api";
import { isMomentary } from "../core/faults/fault-types.ts";
import { isFaultRecord } from "../core/faults/faults.ts";
import { harnessNote } from "../core/history/notes.ts";
import { lineOf, type Op } from "../core/history/op.ts";
import { NEMESIS, NS_PER_MS } from "../core/ids.ts";
import type { VerdictDocument } from "../core/verdicts/verdict-document.ts";

interface OpenOperation {
  readonly span: Span;
  readonly faults: Set<string>;
}

/** Builds the trace of a run: one span per operation, and one per fault while it was verified to be active. */
export class RunSpans {
  readonly #tracer: Tracer;
  readonly #run: Span;
  readonly #context: Context;
  readonly #operations = new Map<Op["process"], OpenOperation>();
  readonly #faults = new Map<string, Span>();
  /** The start of the run in milliseconds since the Unix epoch, taken from the history's first note. */
  #startMs = 0;

  constructor(tracer: Tracer, attributes: Attributes) {
    this.#tracer = tracer;
    this.#run = tracer.startSpan("faultline run", { attributes }, ROOT_CONTEXT);
    this.#context = trace.setSpan(ROOT_CONTEXT, this.#run);
  }

  get traceId(): string {
    return this.#run.spanContext().traceId;
  }

  onOp(op: Op): void {
    if (op.process === NEMESIS) this.#onFault(op);
    else if (op.type === "invoke") this.#invoke(op);
    else this.#complete(op);
  }

  traceparentOf(process: Op["process"]): string | undefined {
    const context = this.#operations.get(process)?.span.spanContext();
    return context && `00-${context.traceId}-${context.spanId}-01`;
  }

  end({ reason, valid }: VerdictDocument): void {
    for (const { span } of this.#operations.values()) span.end();
    for (const span of this.#faults.values()) span.end();
    this.#run.setAttributes({ "faultline.valid": String(valid), "faultline.reason": reason });
    if (valid === false) this.#run.setStatus({ code: SpanStatusCode.ERROR, message: reason });
    this.#run.end();
  }

  #onFault(op: Op): void {
    const { time, value } = op;
    const note = harnessNote(op);
    if (note?.note === "began") this.#startMs = note.realtimeMs - time / NS_PER_MS;
    if (!isFaultRecord(value)) return;
    const { description, fault, nodes, outcome, target } = value;
    if (outcome !== "installed" && outcome !== "healed") return;
    this.#faults.get(fault)?.end(this.#at(time));
    this.#faults.delete(fault);
    if (outcome === "healed") return;
    const attributes = {
      "faultline.fault": fault,
      "faultline.target": target,
      "faultline.nodes": [...nodes],
      "faultline.description": description,
    };
    const span = this.#start(fault, time, attributes);
    if (isMomentary(fault)) span.end(this.#at(time));
    else this.#faults.set(fault, span);
    for (const { faults } of this.#operations.values()) faults.add(fault);
  }

  #invoke(op: Op): void {
    const { f, key, process, time, value } = op;
    const attributes = {
      "faultline.process": String(process),
      "faultline.value": JSON.stringify(value),
      "faultline.line": lineOf(op),
      ...(key !== undefined && { "faultline.key": JSON.stringify(key) }),
    };
    const span = this.#start(f, time, attributes, SpanKind.CLIENT);
    this.#operations.set(process, { span, faults: new Set(this.#faults.keys()) });
  }

  /** `info` is also marked as an error, because the operation's outcome is unknown. */
  #complete({ error, node, process, time, type, value }: Op): void {
    const operation = this.#operations.get(process);
    if (!operation) return;
    const { faults, span } = operation;
    this.#operations.delete(process);
    span.setAttributes({
      "faultline.outcome": type,
      "faultline.result": JSON.stringify(value),
      "faultline.faults": [...faults],
      ...(node !== undefined && { "faultline.node": node }),
    });
    if (type !== "ok")
      span.setStatus({ code: SpanStatusCode.ERROR, message: JSON.stringify(error ?? type) });
    span.end(this.#at(time));
  }

  #start(name: string, time: number, attributes: Attributes, kind = SpanKind.INTERNAL): Span {
    const options = { kind, attributes, startTime: this.#at(time) };
    return this.#tracer.startSpan(name, options, this.#context);
  }

  /** Converts a history time to fractional milliseconds since the Unix epoch. */
  #at(time: number): number {
    return this.#startMs + time / NS_PER_MS;
  }
}
