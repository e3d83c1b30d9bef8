import type { Schedule } from "../../../core/faults/schedule.ts";
import type { Plan } from "../../../core/plans/plan.ts";
import { faultNamed } from "../../../nemesis/faults/registry.ts";

/**
 * Measures a scheduled plan, most significant component first: the liveness phase, nodes, clients, faults, operations,
 * fault sizes, fault durations, kinds of noise, run length, thread numbers, values, and unrounded times.
 */
export function sizeOf(plan: Plan, { operations, faults }: Schedule): readonly number[] {
  const threads = new Set(operations.map(({ thread }) => thread));
  const times = [
    ...operations.map(({ atMs }) => atMs),
    ...faults.flatMap(({ startAtMs, stopAtMs }) => [startAtMs, stopAtMs]),
  ];
  return [
    plan.livenessMs > 0 ? 1 : 0,
    plan.nodes.length,
    threads.size,
    faults.length,
    operations.length,
    sum(faults.map(({ fault, value }) => faultNamed(fault).shrinking.size(value))),
    sum(faults.map(({ startAtMs, stopAtMs }) => stopAtMs - startAtMs)),
    noiseKinds(plan),
    times.reduce((last, atMs) => Math.max(last, atMs), plan.timeLimitMs),
    plan.concurrency,
    JSON.stringify(operations.map(({ key = null, value }) => [key, value])).length,
    sum(times.map(roughness)),
  ];
}

/** The counts by which a result is described. */
export function countsOf({ schedule, nodes }: Plan) {
  const { faults = [], operations = [] } = schedule ?? {};
  return { faults: faults.length, operations: operations.length, nodes: nodes.length };
}

/** Compares sizes lexicographically. */
export function isSmaller(size: readonly number[], other: readonly number[]): boolean {
  const at = size.findIndex((figure, i) => figure !== other[i]);
  return at >= 0 && (size[at] ?? 0) < (other[at] ?? 0);
}

function noiseKinds({ diskLatencyMs, latency, lossPpm, duplicatePpm, reorderPpm }: Plan): number {
  const kinds = [
    latency.kind !== "none",
    lossPpm > 0,
    duplicatePpm > 0,
    reorderPpm > 0,
    diskLatencyMs,
  ];
  return kinds.filter(Boolean).length;
}

function roughness(ms: number): number {
  return [1, 10, 100].filter((unit) => ms % unit !== 0).length;
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}
