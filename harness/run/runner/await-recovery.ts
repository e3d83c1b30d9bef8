import type { Cluster } from "../../cluster/cluster.ts";
import type { History } from "../../core/history/history.ts";
import { operationType } from "../../core/history/operation-types.ts";
import {
  heals,
  isUnserved,
  recoveryStatus,
  servesNothing,
  typeInWorkload,
  type WorkloadOfClient,
} from "../../core/history/recovery-status.ts";
import { wasServed } from "../../core/history/served.ts";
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

/** The operation types that the system has not served since the last heal, although it probably can. */
export interface Outstanding {
  /** Clients have sent these since the heal. */
  readonly failing: ReadonlySet<string>;
  readonly unsent: ReadonlySet<string>;
}

/** Null if the history has no heal, or shows that the system recovered from the last one. */
export function typesToAwait(history: History, workloadOf?: WorkloadOfClient): Outstanding | null {
  if (heals(history).length === 0) return null;
  const types = recoveryStatus(history, { workloadOf });
  const failing = new Set<string>();
  const unsent = new Set<string>();
  for (const status of types.filter(({ state }) => state !== "served")) {
    const hasWorked = status.firstServed !== null;
    if (isUnserved(status) && (hasWorked || servesNothing(types))) failing.add(status.type);
    else if (hasWorked || status.sentInAll <= FEW_FAILURES) unsent.add(status.type);
  }
  return failing.size + unsent.size === 0 ? null : { failing, unsent };
}

/**
 * Keeps the clients working until the system has served each outstanding type, for at most `limitMs`. A system that
 * is merely slow to recover is then not reported as one that did not recover.
 */
export function untilRecovered(
  clients: Generator,
  outstanding: Outstanding,
  { limitMs, startNs }: { readonly limitMs: number; readonly startNs: TimeNs },
  workloadOf?: WorkloadOfClient,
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
    update: (context, event) =>
      around(g.update(context, event), after(event, left, workloadOf), count),
  });
  return around(clients, outstanding, 0);
}

function after(
  event: GeneratorEvent,
  left: Outstanding,
  workloadOf?: WorkloadOfClient,
): Outstanding {
  if (event.f === undefined) return left;
  const own = operationType({ f: event.f, value: event.value ?? null });
  const type = typeInWorkload(own, workloadOf?.(Number(event.thread)));
  if (!left.failing.has(type) && !left.unsent.has(type)) return left;
  const without = (types: ReadonlySet<string>) => [...types].filter((it) => it !== type);
  return {
    failing: new Set(wasServed(event) ? without(left.failing) : [...left.failing, type]),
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
