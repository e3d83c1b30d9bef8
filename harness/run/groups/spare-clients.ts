import type { Workload } from "../../../workloads/registry.ts";
import { needsBackOff } from "../../client/outcomes.ts";
import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import { followedBy } from "../../generator/followed-by.ts";
import type { Context, Generator, GeneratorEvent, ThreadId } from "../../generator/generator.ts";

/** After a rejection, all clients of the node back off. Otherwise its spares would connect only to be rejected too. */
const BACKOFF_NS = 50 * NS_PER_MS;

interface SpareOptions {
  readonly nodeCount: number;
  readonly timeoutMs: number;
  /** Turns an operation into a read. */
  readonly lookInstead?: Workload["lookInstead"] | undefined;
}

/** When one node gets its next request, and of which kind. */
interface Pace {
  readonly readyNs: TimeNs;
  /** Whether half of its clients wait, and none has had a response since the last request. */
  readonly isSilent: boolean;
}

/**
 * Gives each operation to the first free client of a node, so that the others work, and connect, only while those before
 * them wait. Requests to a silent node thin out, so that its clients last until the first of them times out. The later
 * ones are reads, which can show a stale leader, and leave no unknown outcome.
 * @param g must have operations for every client.
 */
export function sparingClients(
  { lookInstead, nodeCount, timeoutMs }: SpareOptions,
  g: Generator,
): Generator {
  const homeOf = (thread: ThreadId | null) => Number(thread) % nodeCount;
  const paceAfter = (context: Context, event: GeneratorEvent): Pace => {
    const { thread, time, type } = event;
    if (type !== "invoke")
      return { readyNs: needsBackOff(event) ? time + BACKOFF_NS : 0, isSilent: false };
    const own = context.threads.filter((it) => homeOf(it) === homeOf(thread));
    const waiting = own.filter((it) => it !== thread && !context.isFree(it)).length / own.length;
    // The sum of these pauses is about one timeout.
    const pauseMs = ((4 * timeoutMs) / own.length) * waiting ** 3;
    return { readyNs: time + Math.round(pauseMs * NS_PER_MS), isSilent: waiting >= 0.5 };
  };
  const sparing = (inner: Generator, paces: readonly Pace[]): Generator => ({
    next(context) {
      const { threads, time } = context;
      const ready = context.without(
        threads.filter((it) => (paces[homeOf(it)]?.readyNs ?? 0) > time),
      );
      const home = homeOf(ready.pickFree());
      const first = threads.find((it) => homeOf(it) === home && ready.isFree(it));
      if (first === undefined) return { kind: "pending", rest: this };
      const next = inner.next(context.without(threads.filter((it) => it !== first)));
      if (next.kind === "done") return next;
      const rest = sparing(next.rest, paces);
      if (next.kind !== "op" || !("f" in next.op) || !lookInstead || !paces[home]?.isSilent)
        return followedBy(next, rest);
      return { ...next, op: { ...next.op, value: null, ...lookInstead(next.op) }, rest };
    },
    update: (context, event) =>
      sparing(
        inner.update(context, event),
        typeof event.thread === "string"
          ? paces
          : paces.with(homeOf(event.thread), paceAfter(context, event)),
      ),
  });
  return sparing(g, new Array(nodeCount).fill({ readyNs: 0, isSilent: false }));
}
