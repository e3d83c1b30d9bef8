import type { Session } from "../../harness/client/client.ts";
import { canonicalJson } from "../../harness/core/values/json.ts";
import type { Body } from "../../harness/node/message.ts";
import { lock } from "../lock/lock.ts";
import type { Workload } from "../workload.ts";
import { Refused, ZnodeClient } from "./znode-client.ts";

/** The maximum number of times that a client waits for its predecessor. */
const MAX_WAITS = 2;

export const smallestNode: Workload = {
  ...lock,
  keys: undefined,
  name: "smallest-node",
  summary:
    "the lock workload on znodes: the client with the lowest sequential znode holds the lock",
  requests: ["connect", "create", "children", "await", "delete"],
  openClient: (session, home, options) =>
    lock.openClient(withRecipe(session, options.callTimeoutMs), home, options),
};

/** Wraps a session so that `acquire` and `release` each become several znode requests. */
function withRecipe(session: Session, timeoutMs: number): Session {
  const held = new Map<string, string>();
  let znodes: ZnodeClient | null = null;
  return {
    id: session.id,
    close: () => session.close(),
    async call(node, { key = null, type }) {
      znodes ??= new ZnodeClient(session, node, timeoutMs);
      const name = canonicalJson(key);
      try {
        if (type === "release") return await release(znodes, held.get(name));
        const own = await acquire(znodes, `/lock-${encodeURIComponent(name)}`);
        if (own === null)
          return { type: "error", code: 22, text: "other clients are ahead in the lock queue" };
        held.set(name, own);
        // Sequence numbers increase and the lowest holds the lock, so they serve as fencing tokens.
        return { type: "acquire_ok", token: Number(own.slice(own.lastIndexOf("-") + 1)) };
      } catch (thrown) {
        znodes.abandon();
        if (thrown instanceof Refused) return thrown.reply;
        throw thrown;
      }
    },
  };
}

/** ZooKeeper's lock recipe: each client waits only for its predecessor, which avoids a thundering herd. */
async function acquire(znodes: ZnodeClient, parent: string): Promise<string | null> {
  const own = await znodes.createOwn(parent);
  for (let waits = 0; ; waits++) {
    const { children } = await znodes.ask({ type: "children", path: parent });
    const queue = children as readonly string[];
    const place = queue.indexOf(own);
    if (place === 0) return own;
    if (place < 0) return null;
    if (waits === MAX_WAITS) break;
    await znodes.try({ type: "await", path: queue[place - 1] as string });
  }
  await znodes.try({ type: "delete", path: own });
  return null;
}

async function release(znodes: ZnodeClient, own: string | undefined): Promise<Body> {
  const { refusal, reply } = await znodes.try({ type: "delete", path: own ?? "/none" });
  return refusal === null ? { type: "release_ok" } : { ...reply, code: 22 };
}
