import { assertNever } from "../../core/assert.ts";
import { faultRecords } from "../../core/faults/faults.ts";
import { beforeFinalReads } from "../../core/history/final-phase.ts";
import type { History, Operation } from "../../core/history/history.ts";
import { operationTypeAt } from "../../core/history/operation-types.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import type { ThresholdName, Thresholds } from "../../core/plans/thresholds.ts";
import type { Checker } from "../../core/verdicts/checker.ts";
import type { Finding } from "../../core/verdicts/verdict.ts";
import { worstOutage } from "./availability-outage.ts";
import { recoveries } from "./availability-recovery.ts";

/** What was measured, and the history lines that show it. */
interface Measured {
  readonly ms: number;
  readonly ops: readonly number[];
  readonly words: string;
}

/** Checks outages, recovery times and latencies against the user's limits. */
export function thresholds(limits: Thresholds): Checker {
  return {
    name: "thresholds",
    anomalies: {
      "past-threshold": "An outage, a recovery or a latency exceeded its configured limit.",
    },
    async check(history) {
      const findings: Finding[] = [];
      const unmeasured: string[] = [];
      const details: Record<string, number> = {};
      for (const [name, limitMs] of Object.entries(limits)) {
        const measured = measure(name as ThresholdName, beforeFinalReads(history));
        if (measured === null) {
          unmeasured.push(name);
          continue;
        }
        details[name] = Math.round(1_000 * measured.ms) / 1_000;
        if (measured.ms <= limitMs) continue;
        const message = `${measured.words} ${msText(measured.ms)}, but the limit for ${name} is ${msText(limitMs)}`;
        findings.push({ anomaly: "past-threshold", message, ops: measured.ops });
      }
      const [worst] = findings;
      if (worst) return { valid: false, reason: `${worst.message}.`, findings, details };
      if (unmeasured.length === 0) return { valid: true, details };
      const reason = `The history has no data to measure ${unmeasured.join(" and ")}.`;
      return { valid: "unknown", reason, details };
    },
  };
}

/** Returns null if the history has no data for this measurement. */
function measure(name: ThresholdName, history: History): Measured | null {
  switch (name) {
    case "longest-outage":
      return outageIn(history);
    case "recovery":
      return slowestRecovery(history);
    case "latency-p50":
      return latency(history, 0.5, "half of all operations took up to");
    case "latency-p95":
      return latency(history, 0.95, "95 % of all operations took up to");
    case "latency-p99":
      return latency(history, 0.99, "99 % of all operations took up to");
    case "latency-max":
      return latency(history, 1, "the slowest operation took");
    default:
      return assertNever(name);
  }
}

/** Measured from the first success or the first fault, so that startup time does not count as an outage. */
function outageIn(history: History): Measured | null {
  const { columns, lines } = history;
  if (columns.count === 0) return null;
  const served = columns.find((row) => columns.outcome(row) === "ok");
  const fault = faultRecords(history).find(({ record }) => record.outcome === "installed");
  const fromNs = Math.min(
    served === -1 ? Infinity : columns.endNs(served),
    fault?.op.time ?? Infinity,
  );
  const outage = worstOutage(history, fromNs === Infinity ? 0 : fromNs);
  if (outage === null) return { ms: 0, ops: [], words: "the longest outage lasted" };
  const { fromNs: beganNs, toNs, type } = outage;
  const during = history.operationsWhere(
    (row) =>
      columns.startNs(row) >= beganNs &&
      columns.startNs(row) <= toNs &&
      (type === null || operationTypeAt(lines, columns.invoke(row)) === type),
  );
  const words = type === null ? "nothing succeeded for" : `no '${type}' operation succeeded for`;
  return { ms: (toNs - beganNs) / NS_PER_MS, ops: linesOf(during), words };
}

function slowestRecovery(history: History): Measured | null {
  const served = recoveries(history).flatMap((it) => (it.state === "served" ? [it] : []));
  const [slowest] = served.sort((a, b) => b.afterNs - a.afterNs);
  if (slowest === undefined) return null;
  const { afterNs, heal } = slowest;
  return {
    ms: afterNs / NS_PER_MS,
    ops: [heal.index],
    words: `after ${heal.description} clients were served again in`,
  };
}

/** Only successful operations are measured. */
function latency(history: History, share: number, words: string): Measured | null {
  const { columns } = history;
  const durationNs = (row: number) =>
    columns.outcome(row) === "ok" ? columns.endNs(row) - columns.startNs(row) : null;
  const durations = new Float64Array(columns.count);
  let count = 0;
  for (let row = 0; row < columns.count; row++) {
    const ns = durationNs(row);
    if (ns !== null) durations[count++] = ns;
  }
  if (count === 0) return null;
  const sorted = durations.subarray(0, count).sort();
  const rank = Math.max(0, Math.ceil(share * count) - 1);
  const ns = sorted[rank] as number;
  let earlierTies = rank - sorted.indexOf(ns);
  const row = columns.find((each) => durationNs(each) === ns && earlierTies-- === 0);
  return { ms: ns / NS_PER_MS, ops: linesOf([history.operationAt(row)]), words };
}

const MOST_SHOWN = 3;

function linesOf(operations: readonly Operation[]): readonly number[] {
  return operations
    .slice(0, MOST_SHOWN)
    .flatMap(({ completion, invoke }) =>
      completion ? [invoke.index, completion.index] : [invoke.index],
    )
    .sort((a, b) => a - b);
}

function msText(ms: number): string {
  return ms < 1_000 ? `${Math.round(10 * ms) / 10} ms` : `${Math.round(ms / 10) / 100} s`;
}
