import type { FaultOutcome } from "../../core/faults/faults.ts";
import { History } from "../../core/history/history.ts";
import type { Op } from "../../core/history/op.ts";
import { NEMESIS, NS_PER_MS, NS_PER_S, type TimeNs } from "../../core/ids.ts";
import { random } from "../../core/random.ts";
import type { Json } from "../../core/values/json.ts";

export interface SyntheticOptions {
  readonly seed: number;
  readonly operationCount: number;
  readonly durationMs: number;
  readonly concurrency: number;
  /** The increment of a process ID after an indeterminate operation: the run's total concurrency. */
  readonly processStride: number;
  readonly nodes: readonly string[];
  readonly faults: readonly SyntheticFault[];
}

export interface SyntheticFault {
  readonly fault: string;
  readonly target: string;
  readonly nodes: readonly string[];
  readonly description: string;
  readonly fromMs: number;
  /** Null if the fault is never healed. */
  readonly toMs: number | null;
  readonly outcome?: FaultOutcome;
}

type Line = Omit<Op, "index">;

/** A deterministic register history with higher latency and more errors while a fault is active. */
export function syntheticHistory(options: SyntheticOptions): History {
  return historyOf([...clientLines(options), ...options.faults.flatMap(nemesisLines)]);
}

/** Builds a history by sorting lines by time and assigning indexes. */
export function historyOf(lines: readonly Line[]): History {
  const sorted = [...lines].sort((left, right) => left.time - right.time);
  return new History(sorted.map((line, index) => ({ ...line, index })));
}

function clientLines(options: SyntheticOptions): readonly Line[] {
  const { seed, operationCount, durationMs, concurrency, faults } = options;
  const perWorker = Math.ceil(operationCount / concurrency);
  const lines: Line[] = [];
  for (let worker = 0; worker < concurrency; worker++) {
    const rng = random(seed, "worker", worker);
    let process = worker;
    const stepNs = (durationMs * NS_PER_MS) / (perWorker + 1);
    for (let n = 0; n < perWorker; n++) {
      const time = Math.floor((n + rng.below(400) / 1000) * stepNs) + worker;
      const isFaulty = faults.some((fault) => isActive(fault, time));
      const invoke = invocation(rng.below(10), `k${rng.below(8)}`, worker * perWorker + n, {
        time,
        process,
      });
      const completion = completionOf(invoke, {
        node: options.nodes[worker % options.nodes.length] ?? "n1",
        latencyNs: Math.min(latencyNs(isFaulty, rng.below(1000)), Math.floor(stepNs / 2)),
        roll: rng.below(100) + (isFaulty ? 22 : 0),
        read: rng.below(operationCount),
      });
      lines.push(invoke, completion);
      if (completion.type === "info") process += options.processStride;
    }
  }
  return lines;
}

function invocation(
  dice: number,
  key: string,
  unique: number,
  at: Pick<Line, "time" | "process">,
): Line {
  const base = { ...at, type: "invoke" as const, key };
  if (dice < 5) return { ...base, f: "read", value: null };
  if (dice < 8) return { ...base, f: "write", value: unique };
  return { ...base, f: "cas", value: [unique, unique + 1] };
}

interface CompletionOptions {
  readonly node: string;
  readonly latencyNs: number;
  readonly roll: number;
  readonly read: number;
}

function completionOf(invoke: Line, { node, latencyNs, roll, read }: CompletionOptions): Line {
  const base = { ...invoke, time: invoke.time + latencyNs, node };
  if (roll > 115) return { ...base, type: "info", error: "timeout" };
  if (roll > 108) return { ...base, type: "fail", error: "not-leader" };
  if (invoke.f === "cas" && roll % 2 === 0)
    return { ...base, type: "fail", error: "precondition-failed", observed: read };
  return { ...base, type: "ok", value: invoke.f === "read" ? read : invoke.value };
}

function latencyNs(isFaulty: boolean, permille: number): number {
  const typical = NS_PER_MS * (1 + permille / 400);
  const tail = permille > 960 ? 12 : 1;
  return Math.floor(typical * tail * (isFaulty ? 6 : 1));
}

function isActive({ fromMs, toMs }: SyntheticFault, time: TimeNs): boolean {
  return time >= fromMs * NS_PER_MS && time < (toMs ?? Infinity) * NS_PER_MS;
}

function nemesisLines(fault: SyntheticFault): readonly Line[] {
  const start = actionLines(fault, "start", fault.fromMs, fault.outcome ?? "installed");
  if (fault.toMs === null) return start;
  return [...start, ...actionLines(fault, "stop", fault.toMs, "healed")];
}

function actionLines(
  { fault, target, nodes, description }: SyntheticFault,
  phase: "start" | "stop",
  atMs: number,
  outcome: FaultOutcome,
): readonly Line[] {
  const f = `${phase}-${fault}`;
  const time = atMs * NS_PER_MS;
  const request: Json = phase === "start" ? { target } : null;
  const evidence: Json = { probes: { cut: 12, open: 8, disagreeing: [] }, tookMs: 3 };
  const value: Json = { fault, phase, outcome, target, nodes, description, evidence };
  return [
    { time: time - 3 * NS_PER_MS, process: NEMESIS, type: "info", f, value: request },
    { time, process: NEMESIS, type: "info", f, value },
  ];
}

/** Converts seconds to a history timestamp, for hand-written lines. */
export function at(seconds: number): TimeNs {
  return Math.round(seconds * NS_PER_S);
}
