import { needsBackOff } from "../../client/outcomes.ts";
import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import { followedBy } from "../../generator/followed-by.ts";
import type { Context, Generator, GeneratorEvent, ThreadId } from "../../generator/generator.ts";

/** After a rejection, all clients of the node back off. Otherwise its spares would connect only to be rejected too. */
const BACKOFF_NS = 50 * NS_PER_MS;

/**
 * Gives each operation to the first free client of a node, so that the others work, and connect, only while those before
 * them wait. Requests to a silent node thin out, so that its clients last until the first of them times out. At a
 * constant rate, they would be used up before a failover has ended.
 * @param g must have operations for every client.
 */
export function sparingClients(nodeCount: number, timeoutMs: number, g: Generator): Generator {
  const homeOf = (thread: ThreadId | null) => Number(thread) % nodeCount;
  const pauseNs = (context: Context, event: GeneratorEvent): number => {
    if (event.type !== "invoke") return needsBackOff(event) ? BACKOFF_NS : 0;
    const own = context.threads.filter((it) => homeOf(it) === homeOf(event.thread));
    const waiting = own.filter((it) => it !== event.thread && !context.isFree(it)).length;
    // The sum of these pauses is about one timeout.
    return Math.round(((4 * timeoutMs * NS_PER_MS) / own.length) * (waiting / own.length) ** 3);
  };
  const sparing = (inner: Generator, readyNs: readonly TimeNs[]): Generator => ({
    next(context) {
      const { threads, time } = context;
      const ready = context.without(threads.filter((it) => (readyNs[homeOf(it)] ?? 0) > time));
      const home = homeOf(ready.pickFree());
      const first = threads.find((it) => homeOf(it) === home && ready.isFree(it));
      if (first === undefined) return { kind: "pending", rest: this };
      const next = inner.next(context.without(threads.filter((it) => it !== first)));
      return next.kind === "done" ? next : followedBy(next, sparing(next.rest, readyNs));
    },
    update: (context, event) =>
      sparing(
        inner.update(context, event),
        readyNs.with(homeOf(event.thread), event.time + pauseNs(context, event)),
      ),
  });
  return sparing(g, new Array(nodeCount).fill(0));
}
