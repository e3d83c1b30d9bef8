import { wasExecuted } from "../../core/history/served.ts";
import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import { followedBy } from "../../generator/followed-by.ts";
import type { Generator, GeneratorEvent } from "../../generator/generator.ts";
import { restAfter, timeLimit } from "../../generator/index.ts";

/** A client waits this long after a failed attempt: briefly at first, and longer if the system stays unavailable. */
const FIRST_BACKOFF_MS = 100;
const LATER_BACKOFF_MS = 1_000;
const LATER_AFTER_MS = 3_000;

export interface FinalLimits {
  readonly startNs: TimeNs;
  /** How long to wait for the first success, which includes the time for nodes to restart on their own. */
  readonly firstMs: number;
  /** How long to wait for each later success. */
  readonly nextMs: number;
  /** The limit for all reads, in case they never run out. */
  readonly totalMs: number;
  /** Whether to back off sooner, because a longer wait follows if the reads fail. Default: false. */
  readonly isBrief?: boolean;
}

/** Runs the final reads for as long as some succeed, and backs off after each failed attempt. */
export function patiently(reads: Generator, limits: FinalLimits): Generator {
  const { firstMs, isBrief, nextMs, startNs, totalMs } = limits;
  const laterNs = startNs + (isBrief ? FIRST_BACKOFF_MS : LATER_AFTER_MS) * NS_PER_MS;
  const backingOff = restAfter(
    (event) => hasFailed(event) && event.time >= laterNs,
    LATER_BACKOFF_MS,
    restAfter(hasFailed, FIRST_BACKOFF_MS, reads),
  );
  const endNs = startNs + firstMs * NS_PER_MS;
  return timeLimit(totalMs, whileSucceeding(backingOff, endNs, nextMs * NS_PER_MS));
}

function hasFailed(event: GeneratorEvent): boolean {
  return (event.type === "fail" || event.type === "info") && !wasExecuted(event);
}

/** Ends at `endNs`. Each success moves the end to `patienceNs` after that success. */
function whileSucceeding(g: Generator, endNs: TimeNs, patienceNs: TimeNs): Generator {
  return {
    next(context) {
      if (context.time >= endNs) return { kind: "done" };
      const next = g.next(context);
      if (next.kind === "done") return next;
      return followedBy(next, whileSucceeding(next.rest, endNs, patienceNs));
    },
    update(context, event) {
      const nextEndNs = event.type === "ok" ? event.time + patienceNs : endNs;
      return whileSucceeding(g.update(context, event), nextEndNs, patienceNs);
    },
  };
}
