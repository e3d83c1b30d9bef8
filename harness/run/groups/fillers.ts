import type { Client } from "../../client/client.ts";
import type { Invocation } from "../../core/history/op.ts";

/**
 * Sends `count` more writes with each write of a client. These *fillers* only make the system's log grow, so they go to
 * a few keys, and cost neither the generator nor the history, the checkers or the audit anything.
 */
export function withFillers(client: Client, count: number, open: () => Client): Client {
  const fillers = new Map<number, Client>();
  const close = (slot: number): void => {
    fillers.get(slot)?.close();
    fillers.delete(slot);
  };
  const fill = async (op: Invocation, slot: number): Promise<void> => {
    const opened = fillers.get(slot) ?? open();
    fillers.set(slot, opened);
    const { type } = await opened.invoke({ ...op, key: `filler-${slot}` });
    if (type === "info") close(slot);
  };
  // A node that does not respond would only get many connections.
  let isServed = false;
  return {
    async invoke(op) {
      const length = isServed ? count : 0;
      const fills = Array.from({ length }, (_, slot) => fill(op, slot).catch(() => close(slot)));
      const [completion] = await Promise.all([client.invoke(op), ...fills]);
      isServed = completion.type === "ok";
      return completion;
    },
    close() {
      for (const slot of fillers.keys()) close(slot);
      client.close();
    },
  };
}
