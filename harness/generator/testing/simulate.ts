import type { Completion } from "../../core/history/op.ts";
import { NS_PER_MS, type Process, type TimeNs } from "../../core/ids.ts";
import type { Seed } from "../../core/random.ts";
import type { Json } from "../../core/values/json.ts";
import { ThreadTable } from "../context.ts";
import type { GeneratedOp, Generator, GeneratorEvent, InvokeOp, ThreadId } from "../generator.ts";
import { validateOffer } from "../validate.ts";

/** The interval at which a pending generator is polled when nothing else is scheduled. */
const POLL_INTERVAL_NS = NS_PER_MS;
/** After this many consecutive idle polls, assume that the generator is stuck. */
const MAX_IDLE_POLLS = 100_000;
/** Without `maxOps`, this many operations suggest an unintentionally infinite generator. */
const DEFAULT_MAX_OPS = 100_000;

/** An entry of a simulated history. Completed sleeps and logs are entries too. */
export interface SimulatedLine {
  readonly time: TimeNs;
  readonly thread: ThreadId;
  readonly process: Process;
  readonly type: GeneratorEvent["type"];
  readonly f: string;
  readonly key?: Json;
  readonly value: Json;
}

/** Decides an operation's completion. `nthOfThread` is its zero-based index on its thread. */
export type Outcome = (op: InvokeOp, nthOfThread: number) => Pick<Completion, "type" | "value">;

export interface Simulation {
  /** Two client workers by default. */
  readonly threads?: readonly ThreadId[];
  readonly latencyNs?: (op: InvokeOp) => TimeNs;
  readonly outcome?: Outcome;
  readonly seed?: Seed;
  /** Stop invoking after this many operations. Required for an infinite generator. */
  readonly maxOps?: number;
}

/**
 * Runs a generator on a virtual clock, without real threads or delays, and returns the exact history. Every offer is
 * checked by {@link validateOffer}. Like the runner, it polls again when a future offer is due rather than taking it
 * early. Completions precede invocations at the same time.
 * @throws Error if the generator stays pending when nothing more can happen, or is infinite without `maxOps`.
 */
export function simulate(generator: Generator, simulation: Simulation = {}): SimulatedLine[] {
  return new Simulator(generator, simulation).run();
}

/** The invocations of a run in which every operation succeeds at once. */
export function quick(generator: Generator, simulation: Simulation = {}): SimulatedLine[] {
  return invocations(simulate(generator, { latencyNs: () => 0, ...simulation }));
}

/** The invocations of a run in which every operation succeeds after 10 ns. */
export function perfect(generator: Generator, simulation: Simulation = {}): SimulatedLine[] {
  return invocations(simulate(generator, simulation));
}

/** The full history of a run in which each thread's operations take 10 ns and cycle through fail, info and ok. */
export function imperfect(generator: Generator, simulation: Simulation = {}): SimulatedLine[] {
  return simulate(generator, { outcome: failInfoOk, ...simulation });
}

const failInfoOk: Outcome = (_, nthOfThread) => {
  const types = ["fail", "info", "ok"] as const;
  return { type: types[nthOfThread % types.length] ?? "ok" };
};

function invocations(lines: readonly SimulatedLine[]): SimulatedLine[] {
  const isBeginning = new Map<ThreadId, boolean>();
  return lines.filter(({ thread, type }) => {
    if (type === "sleep" || type === "log") return false;
    const response = isBeginning.get(thread) ?? true;
    isBeginning.set(thread, !response);
    return response;
  });
}

interface Running {
  readonly endTime: TimeNs;
  readonly op: GeneratedOp;
}

class Simulator {
  readonly #simulation: Simulation;
  readonly #table: ThreadTable;
  readonly #lines: SimulatedLine[] = [];
  readonly #opCounts = new Map<ThreadId, number>();
  #generator: Generator;
  #running: Running[] = [];
  #time: TimeNs = 0;
  #begunCount = 0;

  constructor(generator: Generator, simulation: Simulation) {
    this.#generator = generator;
    this.#simulation = simulation;
    this.#table = new ThreadTable(simulation.threads ?? [0, 1], simulation.seed);
  }

  run(): SimulatedLine[] {
    for (let idlePolls = 0; idlePolls < MAX_IDLE_POLLS; ) {
      const context = this.#table.context(this.#time);
      const isFull = this.#begunCount === this.#simulation.maxOps;
      const next = isFull ? ({ kind: "done" } as const) : this.#generator.next(context);
      const soonestEnd = this.#running[0]?.endTime ?? Number.POSITIVE_INFINITY;
      if (next.kind === "op" && next.op.time < soonestEnd) {
        validateOffer(next.op, context);
        idlePolls = next.op.time === this.#time ? 0 : idlePolls + 1;
        if (idlePolls === 0) this.#begin(next.op, next.rest);
        else this.#time = next.op.time;
        continue;
      }
      if (next.kind === "done" && this.#running.length === 0) return this.#lines;
      if (next.kind === "pending") this.#generator = next.rest;
      if (next.kind === "pending" && soonestEnd > this.#time + POLL_INTERVAL_NS) {
        this.#time += POLL_INTERVAL_NS;
        idlePolls++;
        continue;
      }
      this.#endSoonest();
      idlePolls = 0;
    }
    throw new Error(`Still pending after ${this.#time} ns, and nothing can happen any more`);
  }

  #begin(op: GeneratedOp, rest: Generator): void {
    this.#time = op.time;
    this.#generator = rest;
    this.#begunCount++;
    if (this.#simulation.maxOps === undefined && this.#begunCount > DEFAULT_MAX_OPS)
      throw new Error(`Still not done after ${DEFAULT_MAX_OPS} operations: set maxOps`);
    this.#table.occupy(op.thread);
    if (op.kind === "invoke") {
      const type = typeof op.thread === "number" ? "invoke" : "info";
      this.#record(op, type, op.value);
    }
    this.#running.push({ op, endTime: op.time + this.#durationOf(op) });
    this.#running.sort((left, right) => left.endTime - right.endTime);
  }

  #durationOf(op: GeneratedOp): TimeNs {
    if (op.kind === "sleep") return op.durationNs;
    return op.kind === "log" ? 0 : (this.#simulation.latencyNs?.(op) ?? 10);
  }

  #endSoonest(): void {
    const ended = this.#running.shift();
    if (!ended) return;
    const { op, endTime } = ended;
    this.#time = endTime;
    this.#table.release(op.thread);
    if (op.kind !== "invoke") {
      this.#record(op, op.kind, op.kind === "log" ? op.message : null);
      return;
    }
    const nth = this.#opCounts.get(op.thread) ?? 0;
    this.#opCounts.set(op.thread, nth + 1);
    const isLane = typeof op.thread === "string";
    const { type, value } = isLane
      ? { type: "info" as const, value: op.value }
      : (this.#simulation.outcome?.(op, nth) ?? { type: "ok" as const });
    this.#record(op, type, value ?? op.value);
    if (type === "info") this.#table.retire(op.thread);
  }

  /** Records a history entry and passes it to the generator. */
  #record(op: GeneratedOp, type: GeneratorEvent["type"], value: Json): void {
    const { thread } = op;
    const named = op.kind === "invoke" ? { f: op.f } : { f: op.kind };
    const keyed = op.kind === "invoke" && op.key !== undefined ? { key: op.key } : {};
    const process = this.#table.processOf(thread);
    this.#lines.push({ time: this.#time, thread, process, type, ...named, ...keyed, value });
    const event: GeneratorEvent = { thread, type, time: this.#time, ...named, ...keyed, value };
    this.#generator = this.#generator.update(this.#table.context(this.#time), event);
  }
}
