import { once } from "node:events";
import { cpSync, existsSync, mkdirSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { HarnessError } from "../../../core/errors.ts";
import { isRunning, ServerHost } from "../lockstep/server-host.ts";
import type { EngineOptions, SetupServer } from "../server.ts";
import { writeConfiguration } from "./configuration.ts";

const POLL_MS = 5;
const TIMER_MS = 100;
const US_PER_MS = 1_000;

/** Serves a real program. The server's clock stands at the start of simulated time, so that expiry times are right for every run. */
export async function serveForSetup(
  options: EngineOptions,
  folder: string,
  startMs: number,
): Promise<SetupServer> {
  const host = new ServerHost("redis");
  host.setTime(startMs * US_PER_MS);
  const unixsocket = join(host.folder, "socket");
  const data = join(host.folder, "data");
  mkdirSync(data);
  writeConfiguration(options, host.folder);
  // With a save point, the data reaches the runs even if the role turns snapshots off.
  const pid = host.start([options.installation.path, "redis.conf", "--save", "3600", "1"]);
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
      for (let ms = startMs; isRunning(pid); ms += TIMER_MS) {
        host.setTime(startMs * US_PER_MS, ms * US_PER_MS);
        await sleep(POLL_MS);
      }
      cpSync(data, folder, { recursive: true });
      host.dispose();
    },
  };
}
