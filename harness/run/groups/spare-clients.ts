import { followedBy } from "../../generator/followed-by.ts";
import type { Context, Generator } from "../../generator/generator.ts";

/**
 * Gives each operation to the first free client of a node, so that the others work, and connect, only while those before
 * them wait. A node's share of the operations is its share of the free clients. Requests to a silent node therefore thin
 * out gradually: at a constant rate, its clients would be used up before a slow failover has ended.
 */
export function sparingClients(nodeCount: number, g: Generator): Generator {
  const around = (rest: Generator) => (rest === g ? self : sparingClients(nodeCount, rest));
  const self: Generator = {
    next(context) {
      const preferred = g.next(withOneClient(context, nodeCount));
      // A workload may have no operation for this client.
      const next = preferred.kind === "pending" ? g.next(context) : preferred;
      return next.kind === "done" ? next : followedBy(next, around(next.rest));
    },
    update: (context, event) => around(g.update(context, event)),
  };
  return self;
}

/** Threads get their home nodes in turn. */
function withOneClient(context: Context, nodeCount: number): Context {
  const home = Number(context.pickFree()) % nodeCount;
  const first = context.threads.find((it) => Number(it) % nodeCount === home && context.isFree(it));
  return context.without(context.threads.filter((it) => it !== first));
}
