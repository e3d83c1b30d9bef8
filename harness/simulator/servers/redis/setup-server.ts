import { once } from "node:events";
import { existsSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { HarnessError } from "../../../core/errors.ts";
import { EPOCH_MS } from "../../engine/sim-clock.ts";
import { isRunning, ServerHost } from "../lockstep/server-host.ts";
import type { EngineOptions, SetupServer } from "../server.ts";

const POLL_MS = 5;
const TIMER_MS = 100;
const US_PER_MS = 1_000;

/** Serves a real program. The server's clock stands at the start of simulated time, so that expiry times are right for every run. */
export async function serveForSetup(
  { installation, settings: { appendonly = "no" } }: EngineOptions,
  folder: string,
): Promise<SetupServer> {
  const host = new ServerHost("redis");
  host.setTime(EPOCH_MS * US_PER_MS);
  const unixsocket = join(host.folder, "socket");
  const options = { port: 0, unixsocket, dir: folder, appendonly, "jemalloc-bg-thread": "no" };
  const flags = Object.entries(options).flatMap(([name, value]) => [`--${name}`, `${value}`]);
  const pid = host.start([installation.path, ...flags]);
  while (!existsSync(unixsocket)) {
    if (!isRunning(pid)) throw new HarnessError(`Redis did not start:\n${host.readLog()}`);
    await sleep(POLL_MS);
  }
  const relay = createServer((socket) => pipeline(socket, connect(unixsocket), socket, () => {}));
  await once(relay.listen(0, "127.0.0.1"), "listening");
  return {
    port: (relay.address() as AddressInfo).port,
    async close() {
      relay.close();
      if (isRunning(pid)) process.kill(pid, "SIGTERM");
      // The server saves and exits at its next timer, which needs time to pass. Keys must not expire meanwhile.
      for (let ms = EPOCH_MS; isRunning(pid); ms += TIMER_MS) {
        host.setTime(EPOCH_MS * US_PER_MS, ms * US_PER_MS);
        await sleep(POLL_MS);
      }
      host.dispose();
    },
  };
}
