import type { Cluster } from "../../cluster/cluster.ts";
import { faultRecords } from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import { OPEN } from "../../core/history/operation-columns.ts";
import {
  operationType,
  operationTypeAt,
  wasExecuted,
  wasExecutedAt,
} from "../../core/history/operation-types.ts";
import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import type { Clock } from "../../core/time/clock.ts";
import { sleep } from "../../core/time/waiting.ts";
import type { Generator, GeneratorEvent } from "../../generator/generator.ts";

/** A type that clients have not sent since the last heal may be rare, so the run waits only this long for it. */
const UNSENT_WAIT_MS = 2_000;
/** At a low rate, it also waits for this many operations. */
const UNSENT_WAIT_OPERATIONS = 40;
/** A type that failed only this often, and never succeeded, may have met nothing but faults. */
const FEW_FAILURES = 5;

/** Longer than the longest wait for a retransmission. */
const MAX_SETTLING_MS = 130_000;

/** The operation types that the system has not executed since the last heal, although it probably can. */
export interface Outstanding {
  /** Clients have sent these since the heal. */
  readonly failing: ReadonlySet<string>;
  readonly unsent: ReadonlySet<string>;
}

/** Null if the history has no heal, or shows that the system recovered from the last one. */
export function outstandingTypes(history: History): Outstanding | null {
  const heal = lastHealIndex(history);
  if (heal === null) return null;
  const known = new Set<string>();
  const sent = new Set<string>();
  const executed = new Set<string>();
  const tries = new Map<string, number>();
  const { columns, lines } = history;
  for (let row = 0; row < columns.count; row++) {
    const invoke = columns.invoke(row);
    const completion = columns.completion(row);
    const type = operationTypeAt(lines, invoke);
    tries.set(type, (tries.get(type) ?? 0) + 1);
    if (history.indexAt(invoke) > heal) sent.add(type);
    if (completion !== OPEN && wasExecutedAt(lines, completion))
      (history.indexAt(completion) > heal ? executed : known).add(type);
  }
  const left = [...known].filter((type) => !executed.has(type));
  const unlucky = [...tries].flatMap(([type, count]) =>
    count <= FEW_FAILURES && !known.has(type) && !executed.has(type) ? [type] : [],
  );
  if (left.length + unlucky.length === 0) return null;
  return {
    failing: new Set(left.filter((type) => sent.has(type))),
    unsent: new Set([...left.filter((type) => !sent.has(type)), ...unlucky]),
  };
}

/** Every run ends by healing all fault types, so only the heal of an active fault counts. */
export function lastHealIndex(history: History): number | null {
  const active = new Set<string>();
  let last: number | null = null;
  for (const { op, record } of faultRecords(history)) {
    if (record.outcome === "installed") active.add(record.fault);
    if (record.outcome === "healed" && active.delete(record.fault)) last = op.index;
  }
  return last;
}

/**
 * Keeps the clients working until the system has executed each outstanding type, for at most `limitMs`. A system that
 * is merely slow to recover is then not reported as one that did not recover.
 */
export function untilRecovered(
  clients: Generator,
  outstanding: Outstanding,
  { limitMs, startNs }: { readonly limitMs: number; readonly startNs: TimeNs },
): Generator {
  const around = (g: Generator, left: Outstanding, count: number): Generator => ({
    next(context) {
      const unsentMs = Math.max(UNSENT_WAIT_MS, count < UNSENT_WAIT_OPERATIONS ? limitMs : 0);
      const waitMs = left.failing.size > 0 ? limitMs : left.unsent.size > 0 ? unsentMs : 0;
      const endNs = startNs + waitMs * NS_PER_MS;
      if (context.time >= endNs) return { kind: "done" };
      const next = g.next(context);
      if (next.kind === "done" || (next.kind === "op" && next.op.time >= endNs))
        return { kind: "done" };
      return { ...next, rest: around(next.rest, left, count + (next.kind === "op" ? 1 : 0)) };
    },
    update: (context, event) => around(g.update(context, event), after(event, left), count),
  });
  return around(clients, outstanding, 0);
}

function after(event: GeneratorEvent, left: Outstanding): Outstanding {
  if (event.f === undefined) return left;
  const type = operationType({ f: event.f, value: event.value ?? null });
  if (!left.failing.has(type) && !left.unsent.has(type)) return left;
  const without = (types: ReadonlySet<string>) => [...types].filter((it) => it !== type);
  return {
    failing: new Set(wasExecuted(event) ? without(left.failing) : [...left.failing, type]),
    unsent: new Set(without(left.unsent)),
  };
}

/**
 * After a heal, TCP resumes only at its next retransmission or keep-alive probe, which can be seconds away. The system
 * cannot recover earlier, so this lets its recovery time count from then. Returns whether it had to wait.
 */
export async function awaitConnections(
  cluster: Cluster,
  recoveryMs: number,
  { clock, isOver }: { readonly clock: Clock; readonly isOver: () => boolean },
): Promise<boolean> {
  for (let waitedMs = 0; ; ) {
    const leftMs = Math.ceil(recoveryMs - (cluster.settledForMs?.() ?? recoveryMs));
    if (leftMs <= 0 || waitedMs >= MAX_SETTLING_MS || isOver()) return waitedMs > 0;
    await sleep(clock, leftMs);
    waitedMs += leftMs;
  }
}
