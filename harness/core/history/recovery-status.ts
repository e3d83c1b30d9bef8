/**
 * The one definition of "recovered": for each operation type, a request that was sent after the last heal was served.
 * The wait at the end of a run, the simulator's probes, the `recover` hook and the verdict all read it.
 */
import { displayFaultName, isMomentary } from "../faults/fault-types.ts";
import { faultRecords } from "../faults/faults.ts";
import type { TimeNs } from "../ids.ts";
import type { History } from "./history.ts";
import { OPEN } from "./operation-columns.ts";
import { operationTypeAt } from "./operation-types.ts";
import { mayBeByDesign, type Outcome, wasServed } from "./served.ts";

/** Clients try for this long before a system counts as one that did not recover. The simulator waits longer. */
export const RECOVERY_WAIT_MS = 15_000;

/** What became of the requests of one operation type since some point of a history. */
export interface TypeStatus {
  readonly type: string;
  /** `refused`: none was served, but each failure may be by design. `failing`: none was served, for any other reason. */
  readonly state: "served" | "unsent" | "refused" | "failing";
  /** The rows of the requests that failed since that point, until one was served. */
  readonly failedRows: readonly number[];
  /** The number of requests in the whole history. */
  readonly sentInAll: number;
  /** The history index of the first served response in the whole history. Null if the type was never served. */
  readonly firstServed: number | null;
}

/** The workload of a client, by its process or thread. Null if the client does not count. */
export type WorkloadOfClient = (process: number) => string | null;

/** With several workloads, each has its own operation types, such as `write of register`. */
export function typeInWorkload(type: string, workload: string | null | undefined): string {
  return workload === undefined ? type : `${type} of ${workload}`;
}

export interface StatusQuery {
  /** Default: all clients have the same workload. */
  readonly workloadOf?: WorkloadOfClient | undefined;
  /** Only the requests that were sent after this history index decide the state. Default: the last heal, if any. */
  readonly since?: number;
  /** Selects clients by their process. Default: all. */
  readonly clients?: (process: number) => boolean;
  /** Default: {@link wasServed}. */
  readonly isServed?: (outcome: Outcome) => boolean;
}

/** The status of each operation type, in order of first use. */
export function recoveryStatus(history: History, query: StatusQuery = {}): readonly TypeStatus[] {
  const { clients, isServed = wasServed, since = heals(history).at(-1)?.index ?? -1 } = query;
  const { columns, lines } = history;
  const tallies = new Map<string, Tally>();
  for (let row = 0; row < columns.count; row++) {
    const invoke = columns.invoke(row);
    if (clients && !clients(Number(lines.process(invoke)))) continue;
    const workload = query.workloadOf?.(Number(lines.process(invoke)));
    if (workload === null) continue;
    const tally = tallyOf(tallies, typeInWorkload(operationTypeAt(lines, invoke), workload));
    const completion = columns.completion(row);
    const error = completion === OPEN ? undefined : lines.error(completion);
    const outcome = { type: columns.outcome(row), error };
    tally.sentInAll++;
    if (isServed(outcome)) tally.firstServed ??= history.indexAt(completion);
    if (history.indexAt(invoke) <= since || tally.state === "served") continue;
    if (isServed(outcome)) {
      tally.state = "served";
    } else {
      tally.state = tally.state !== "failing" && mayBeByDesign(outcome) ? "refused" : "failing";
      tally.failedRows.push(row);
    }
  }
  return [...tallies.values()];
}

type Tally = { -readonly [K in keyof TypeStatus]: TypeStatus[K] } & { failedRows: number[] };

function tallyOf(tallies: Map<string, Tally>, type: string): Tally {
  const known = tallies.get(type);
  if (known) return known;
  const tally: Tally = { type, state: "unsent", failedRows: [], sentInAll: 0, firstServed: null };
  tallies.set(type, tally);
  return tally;
}

/** Whether clients sent requests of the type, and none was served. */
export function isUnserved({ state }: TypeStatus): boolean {
  return state === "refused" || state === "failing";
}

/** Whether clients sent requests, and none of any type was served. */
export function servesNothing(types: readonly TypeStatus[]): boolean {
  return types.some(isUnserved) && !types.some(({ state }) => state === "served");
}

export interface Heal {
  /** The history index of the heal. */
  readonly index: number;
  readonly timeNs: TimeNs;
  readonly description: string;
  /** Whether no other fault stayed active. */
  readonly isComplete: boolean;
}

/** Every run ends by healing all fault types, so only the heal of an active fault counts. */
export function heals(history: History): readonly Heal[] {
  const active = new Set<string>();
  return faultRecords(history).flatMap(({ op, record: { description, fault, outcome } }) => {
    if (outcome === "installed") active.add(fault);
    if (outcome !== "healed" || !active.delete(fault)) return [];
    const told = isMomentary(fault) ? `the end of ${displayFaultName(fault)}` : description;
    return { index: op.index, timeNs: op.time, description: told, isComplete: active.size === 0 };
  });
}
