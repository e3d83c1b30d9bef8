import { shutdownNs } from "../../core/faults/evidence.ts";
import { explicitNodesSchema } from "../../core/faults/explicit-values.ts";
import { type FaultRecord, faultRecord, faultRecords } from "../../core/faults/faults.ts";
import type { Schedule, ScheduledFault, ScheduledOperation } from "../../core/faults/schedule.ts";
import type { History } from "../../core/history/history.ts";
import { harnessNote, notedLines } from "../../core/history/notes.ts";
import type { Op } from "../../core/history/op.ts";
import { NEMESIS, NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { FAULTS } from "../../nemesis/packages.ts";

/**
 * Extracts an explicit schedule from a recorded run: every client operation (including final ones) with its time and
 * client, and every injected fault with its random choices filled in.
 *
 * Operations from the liveness phase are omitted, because a replay runs that phase again. Skipped faults are omitted
 * too, as are records from versions that did not write `effect`.
 */
export function scheduleOf(history: History, plan: Plan): Schedule {
  const liveness = history.nemesisOps.find((op) => harnessNote(op)?.note === "liveness");
  const end = generatedEndOf(history);
  const operations = operationsOf(history, plan.concurrency, liveness?.index ?? end);
  // A fault can be healed in the instant of its injection, but a schedule ignores faults without a duration.
  const shortestMs = plan.exactSchedule ? TICK_NS / NS_PER_MS : 0;
  const faults = faultsOf(history, plan.driver).map((it) => ({
    ...it,
    stopAtMs: Math.max(it.stopAtMs, it.startAtMs + shortestMs),
  }));
  return { operations, faults, ...(end !== undefined && { generatesEnd: true }) };
}

/**
 * Where the wait for recovery starts, if it failed or restarted a node. A replay must then wait and probe again, or it
 * would fail only because its requests came too early.
 */
function generatedEndOf(history: History): number | undefined {
  const indexOf = (kind: string) =>
    notedLines(history).find(({ note }) => note.note === kind)?.op.index;
  const wait = indexOf("recovery-wait");
  if (wait === undefined) return undefined;
  const isNeeded =
    indexOf("unrecovered") ?? faultRecords(history).find(({ op }) => op.index > wait);
  return isNeeded === undefined ? undefined : Math.min(wait, indexOf("final-phase") ?? wait);
}

/** The operations invoked before history index `until`. Default: all. */
export function operationsOf(
  history: History,
  concurrency: number,
  until = Number.POSITIVE_INFINITY,
): readonly ScheduledOperation[] {
  return history.operations
    .filter(({ invoke }) => invoke.index < until)
    .map(({ invoke }) => operationOf(invoke, dueNs(invoke, history, concurrency), concurrency));
}

/**
 * An operation invoked at the exact time that another client's operation completed (as final reads are) is scheduled
 * one tick later. Otherwise its timer could fire before the completion, and the two would look concurrent.
 */
function dueNs({ index, time, process }: Op, { ops }: History, concurrency: number): TimeNs {
  let followsOther = false;
  for (let at = index - 1; ops[at]?.time === time; at--) {
    const before = ops[at];
    if (before === undefined || before.process === NEMESIS || before.type === "invoke") continue;
    // Its own client was busy until now, and will be in the replay too, so no delay is needed.
    if (threadOf(before.process, concurrency) === threadOf(process, concurrency)) return time;
    followsOther = true;
  }
  return followsOther ? time + TICK_NS : time;
}

/** After an indefinite outcome, a client's process number grows by `concurrency`, so the remainder identifies it. */
function threadOf(process: Op["process"], concurrency: number): number {
  return Number(process) % concurrency;
}

/** The simulator's time is in whole microseconds. */
const TICK_NS = 1_000;

function operationOf(
  { process, f, key, value }: Op,
  atNs: TimeNs,
  concurrency: number,
): ScheduledOperation {
  const thread = threadOf(process, concurrency);
  const keyed = key === undefined ? { f } : { f, key };
  return { atMs: atNs / NS_PER_MS, thread, ...keyed, value };
}

type StartedFault = Omit<ScheduledFault, "stopAtMs"> & { readonly waitedNs: TimeNs };

/**
 * Lanes interleave in the history, so an invocation is paired with its completion by `f`, and a start with its stop by
 * fault name. On real nodes injection takes time, so a fault is scheduled at its invocation. In the simulator injection
 * is instant but may first wait for the right moment, so the completion time is used. Admin operations take time on
 * every driver and do not wait first, so they always use the invocation time.
 */
function faultsOf(history: History, driver: Plan["driver"]): readonly ScheduledFault[] {
  const faults: ScheduledFault[] = [];
  const invokedAt = new Map<string, TimeNs>();
  const started = new Map<string, StartedFault>();
  const end = (fault: string, atNs: TimeNs): void => {
    const open = started.get(fault);
    if (!open) return;
    started.delete(fault);
    const { waitedNs, ...scheduled } = open;
    faults.push({ ...scheduled, stopAtMs: (atNs - waitedNs) / NS_PER_MS });
  };
  for (const op of history.nemesisOps) {
    const record = faultRecord(op);
    if (record === null) {
      if (op.error === undefined && harnessNote(op) === null) invokedAt.set(op.f, op.time);
      continue;
    }
    const atNs = invokedAt.get(op.f) ?? op.time;
    invokedAt.delete(op.f);
    if (record.phase === "start" && record.effect !== undefined) {
      end(record.fault, atNs);
      started.set(
        record.fault,
        startedFaultOf(
          record,
          mayHaveWaited(record) && driver === "sim"
            ? op.time - stalledNs(record) - shutdownNs(record)
            : atNs,
        ),
      );
    }
    if (record.phase === "stop") end(record.fault, atNs);
  }
  const lastNs = history.ops.at(-1)?.time ?? 0;
  for (const fault of [...started.keys()]) end(fault, stopUnderWayNs(fault, invokedAt) ?? lastNs);
  return faults.sort((a, b) => a.startAtMs - b.startAtMs);
}

/** When a stop that the end of the run interrupted was invoked. Its partial effect may have caused the violation. */
function stopUnderWayNs(fault: string, invokedAt: ReadonlyMap<string, TimeNs>): TimeNs | undefined {
  const stop = FAULTS.find(({ name }) => name === fault)?.stop;
  return stop === undefined ? undefined : invokedAt.get(stop);
}

function mayHaveWaited({ fault }: FaultRecord): boolean {
  return !FAULTS.some(({ name, isAdminOperation }) => name === fault && isAdminOperation);
}

/** How long disks stalled before a crash. The fault starts when the stall does. */
function stalledNs({ effect }: FaultRecord): TimeNs {
  return (explicitNodesSchema.safeParse(effect).data?.stalledMs ?? 0) * NS_PER_MS;
}

function startedFaultOf(record: FaultRecord, atNs: TimeNs): StartedFault {
  const { at, effect: value = null, waitedUs = 0 } = record;
  const fault = record.fault as ScheduledFault["fault"];
  const waitedNs = waitedUs * TICK_NS;
  return { fault, startAtMs: (atNs - waitedNs) / NS_PER_MS, value, ...(at && { at }), waitedNs };
}
