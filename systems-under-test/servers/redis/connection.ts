import { createRequire } from "node:module";
import type { Redis } from "ioredis";
import type { ReachedNode } from "../../../harness/cluster/server/server.ts";

/** Shorter than the client's request timeout. */
const TIMEOUT_MS = 900;

/** Opens a connection that never reconnects or retries. */
export async function connect({ host, port }: Pick<ReachedNode, "host" | "port">): Promise<Redis> {
  // An import would wait for the real event loop, which a simulated client must not do.
  const { Redis } = createRequire(import.meta.url)("ioredis") as typeof import("ioredis");
  const connection = new Redis(port, host, {
    lazyConnect: true,
    connectTimeout: TIMEOUT_MS,
    commandTimeout: TIMEOUT_MS,
    maxRetriesPerRequest: 0,
    retryStrategy: () => null,
  });
  // The pending request receives the same error.
  connection.on("error", () => {});
  await connection.connect();
  return connection;
}

/** Sends one command on a connection of its own, and returns the reply as text. */
export async function command(
  node: ReachedNode,
  name: string,
  ...args: readonly (string | number)[]
): Promise<string> {
  const connection = await connect(node);
  try {
    return String(await connection.call(name, ...args));
  } finally {
    connection.disconnect();
  }
}
