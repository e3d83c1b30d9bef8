import { needsBackOff } from "../../client/outcomes.ts";
import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import { followedBy } from "../../generator/followed-by.ts";
import type { Generator, ThreadId } from "../../generator/generator.ts";

/** After a rejection, all clients of the node back off. Otherwise its spares would connect only to be rejected too. */
const BACKOFF_NS = 50 * NS_PER_MS;

/**
 * Gives each operation to the first free client of a node, so that the others work, and connect, only while those before
 * them wait. A node's share of the operations is its share of the free clients. Requests to a silent node therefore thin
 * out gradually: at a constant rate, its clients would be used up before a slow failover has ended.
 * @param g must have operations for every client.
 */
export function sparingClients(nodeCount: number, g: Generator): Generator {
  const homeOf = (thread: ThreadId | null) => Number(thread) % nodeCount;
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
        needsBackOff(event) ? readyNs.with(homeOf(event.thread), event.time + BACKOFF_NS) : readyNs,
      ),
  });
  return sparing(g, new Array(nodeCount).fill(0));
}
