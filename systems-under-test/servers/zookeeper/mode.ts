import { once } from "node:events";
import { createConnection } from "node:net";
import type { ReachedNode } from "../../../harness/cluster/server/server.ts";

const TIMEOUT_MS = 900;

/** Returns the mode that a node reports (`leader` or `follower`), or null if it is not serving requests. */
export async function modeOf({ host, port }: ReachedNode): Promise<string | null> {
  const socket = createConnection({ host, port, signal: AbortSignal.timeout(TIMEOUT_MS) });
  socket.end("srvr");
  let text = "";
  socket.on("data", (bytes) => {
    text += bytes;
  });
  await once(socket, "close");
  return /^Mode: (\w+)$/m.exec(text)?.[1] ?? null;
}
