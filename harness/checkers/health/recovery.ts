import { UsageError } from "../../core/errors.ts";
import { faultRecords } from "../../core/faults/faults.ts";
import type { History, Operation } from "../../core/history/history.ts";
import { overloadIn } from "../../core/history/notes.ts";
import { wasServed } from "../../core/history/served.ts";
import { NS_PER_MS, NS_PER_S } from "../../core/ids.ts";
import { OVERLOAD_DEFAULTS } from "../../core/plans/overload.ts";
import { plural } from "../../core/values/plural.ts";
import type { Checker } from "../../core/verdicts/checker.ts";
import type { NotTested } from "../../core/verdicts/not-tested.ts";
import { renderFinding } from "../../core/verdicts/render.ts";
import { opRef, text } from "../../core/verdicts/text.ts";
import type { CheckerResult } from "../../core/verdicts/verdict.ts";
import { verdictOn } from "../findings.ts";
import type { NamedChecker } from "../named-checker.ts";
import { type LoadPhase, type LoadPhases, loadPhases } from "./load-phases.ts";
import { usualError } from "./usual-error.ts";

export const RECOVERY: NamedChecker = {
  name: "recovery",
  summary: "throughput returns to its earlier level after an overload or faults",
  create: () => recovery(),
};

/** Each option defaults to that of the run's overload. */
export interface RecoveryOptions {
  /** The seconds that the system may take to recover. Default without an overload: 5. */
  readonly recoveryTime?: number;
  /** The fraction of the earlier throughput that counts as recovered. Default without an overload: 0.8. */
  readonly minThroughput?: number;
}

/** Fewer operations say nothing about a rate. */
const MIN_OPERATIONS = 10;
/** A burst below this multiple of the usual load is not an overload. */
const MIN_FACTOR = 1.5;

/** The load in one phase. `sent` and `served` are operations per second. */
type Load = Readonly<Record<"sent" | "served" | "share" | "medianMs" | "busyClients", number>>;

/**
 * Compares the throughput before an overload or faults with the throughput after them. A system that stays slow after
 * the trigger is gone has a metastable failure (Bronson et al., "Metastable Failures in Distributed Systems", 2021).
 * Throughput counts the operations that the system executed, so a compare-and-set that lost a race counts.
 */
export function recovery(options: RecoveryOptions = {}): Checker {
  assertValid(options);
  return {
    name: "recovery",
    anomalies: {
      "metastable-failure":
        "Throughput stayed low after the overload or the fault that had lowered it was gone.",
    },
    async check(history) {
      const { minThroughput = (overloadIn(history) ?? OVERLOAD_DEFAULTS).minThroughput } = options;
      const phases = loadPhases(history, options.recoveryTime && options.recoveryTime * 1_000);
      if (phases === null || !history.facts.hasTimes)
        return unknown("The history has no overload and no fault to recover from, or no times.");
      for (const name of ["before", "after"] as const) {
        const count = phases[name].operations.length;
        if (count < MIN_OPERATIONS)
          return unknown(
            `Only ${plural(count, "operation was", "operations were")} invoked ${name} the ${triggerOf(history)}, too few to measure throughput. Raise the rate, the number of clients or the time limit.`,
          );
      }
      const [before, after] = [loadOf(phases.before), loadOf(phases.after)];
      const during = phases.during && loadOf(phases.during);
      const gap = during && gapOf(before, during);
      const result = compare(history, phases, minThroughput);
      const isUntested = result.valid === true && gap && triggerOf(history) === "overload";
      const figures = Object.entries({ before, during, after }).flatMap(([name, load]) =>
        load ? [`${name}: ${Math.round(load.served)} of ${Math.round(load.sent)}`] : [],
      );
      return {
        ...(isUntested ? unknown(`${gap.message} ${gap.hint}`) : result),
        ...(gap && { notTested: [gap] }),
        measurements: [
          { name: "throughput", text: `requests per second that succeeded, ${figures.join(", ")}` },
        ],
        details: { before, during, after },
      };
    },
  };
}

function assertValid({ minThroughput = 1, recoveryTime = 1 }: RecoveryOptions): void {
  if (!(minThroughput > 0 && minThroughput <= 1))
    throw new UsageError(`recovery: minThroughput ${minThroughput} is not a fraction`, {
      hint: "Pass a number above 0 and up to 1, such as 0.8.",
    });
  if (!(recoveryTime > 0))
    throw new UsageError(`recovery: recoveryTime ${recoveryTime} is not positive`, {
      hint: "Pass a number of seconds, such as 5.",
    });
}

function compare(history: History, phases: LoadPhases, minThroughput: number): CheckerResult {
  const [before, after] = [loadOf(phases.before), loadOf(phases.after)];
  const trigger = triggerOf(history);
  if (before.share < 0.5)
    return unknown(
      `Most operations failed even before the ${trigger}. Lower the rate.${usualError(phases.before.operations)}`,
    );
  if (after.served >= minThroughput * before.served) return { valid: true };
  // Clients wait for responses, so a slow system lowers its own load without failing any operation.
  const clients = mostConcurrent(history.operations);
  const isSlow = after.medianMs > 2 * before.medianMs && after.busyClients >= 0.8 * clients;
  if (!isSlow && after.share >= minThroughput * before.share)
    return after.sent >= before.sent / 3
      ? { valid: true }
      : unknown(`The clients sent less than a third of their earlier load after the ${trigger}.`);
  const { fromNs, operations, toNs } = phases.after;
  const seconds = (timeNs: number): string => ((timeNs - phases.quietFromNs) / NS_PER_S).toFixed(1);
  const figures = `${Math.round(before.served)} operations per second succeeded before the ${trigger}, and ${Math.round(after.served)} from ${seconds(fromNs)} to ${seconds(toNs)} s afterward`;
  if (phases.isCutShort)
    return unknown(`The history ends before the recovery time is over: ${figures}.`);
  const failed = operations.filter((it) => !isServed(it));
  const { completion, invoke } = (failed.at(-1) ?? operations.at(-1)) as Operation;
  const symptom =
    failed.length > 0
      ? text`The last failure is at ${opRef(invoke.index)}.${usualError(failed)}`
      : `The median latency rose from ${before.medianMs} ms to ${after.medianMs} ms.`;
  const finding = {
    anomaly: "metastable-failure",
    message: text`Throughput did not recover: ${figures}. ${symptom}`,
    ops: [invoke.index, ...(completion ? [completion.index] : [])],
  };
  return verdictOn([renderFinding(finding, history)], null, {});
}

/** Why the burst of requests was no overload, or null if it was one. */
function gapOf(before: Load, during: Load): NotTested | null {
  const sent = `${Math.round(during.sent)} requests per second`;
  // If every client is waiting, the system is saturated although the rate did not rise.
  const hasSlowed = during.medianMs > 2 * before.medianMs || during.share < 0.95 * before.share;
  if (during.sent < MIN_FACTOR * before.sent && !hasSlowed) {
    const message = `Overload: the clients sent only ${sent}.`;
    return { kind: "recovery", message, hint: "Raise --concurrency." };
  }
  if (hasSlowed) return null;
  const message = `Overload: the system served ${sent} without slowing down.`;
  return { kind: "recovery", message, hint: "Raise --rate, or the factor of the overload." };
}

function loadOf({ fromNs, operations, toNs }: LoadPhase): Load {
  const latencies = operations
    .map(({ completion, invoke }) => (completion?.time ?? toNs) - invoke.time)
    .sort((a, b) => a - b);
  const served = operations.filter(isServed).length;
  const round = (value: number): number => Math.round(100 * value) / 100;
  return {
    sent: round((NS_PER_S * operations.length) / (toNs - fromNs)),
    served: round((NS_PER_S * served) / (toNs - fromNs)),
    share: round(served / Math.max(1, operations.length)),
    medianMs: round((latencies[latencies.length >> 1] ?? 0) / NS_PER_MS),
    // Little's law.
    busyClients: round(latencies.reduce((sum, it) => sum + it, 0) / (toNs - fromNs)),
  };
}

function isServed(operation: Operation): boolean {
  return operation.completion !== null && wasServed(operation.completion);
}

/** The largest number of operations that were in progress together, which is at most the number of clients. */
function mostConcurrent(operations: readonly Operation[]): number {
  const changes = operations.flatMap(({ completion, invoke }): [number, number][] => [
    [invoke.index, 1],
    [completion?.index ?? Number.MAX_SAFE_INTEGER, -1],
  ]);
  let [open, most] = [0, 0];
  for (const [, change] of changes.sort(([a], [b]) => a - b)) {
    open += change;
    most = Math.max(most, open);
  }
  return most;
}

function triggerOf(history: History): "overload" | "faults" | "overload and the faults" {
  if (overloadIn(history) === null) return "faults";
  const hasFaults = faultRecords(history).some(({ record }) => record.outcome === "installed");
  return hasFaults ? "overload and the faults" : "overload";
}

function unknown(reason: string): CheckerResult {
  return { valid: "unknown", reason };
}
