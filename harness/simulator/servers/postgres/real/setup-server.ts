import { once } from "node:events";
import { cpSync } from "node:fs";
import { type AddressInfo, createServer, type Socket } from "node:net";
import type { EngineOptions, SetupServer } from "../../server.ts";
import { Instance } from "./instance.ts";
import { Scheduler, type Timing } from "./scheduler.ts";

const US_PER_MS = 1_000;
/** The setup's timestamps must be in the past of a run. */
const LEAD_MS = 86_400_000;
const STEP_US = 100;
const POLL_MS = 50;
/** The start of a ReadyForQuery message, which has one more byte. */
const READY = Buffer.from("Z\0\0\0\x05");

/** Serves a program that runs in real time, such as `psql`. `close` shuts down cleanly and copies the data to `folder`. */
export async function serveForSetup(
  options: EngineOptions,
  folder: string,
  startMs: number,
): Promise<SetupServer> {
  const instance = Instance.acquire(options);
  const waiting = new Set<Socket>();
  instance.host.setSeed(0);
  const scheduler = new Scheduler(
    instance,
    steppedTiming((startMs - LEAD_MS) * US_PER_MS, () => waiting.size > 0),
    () => {},
  );
  const listener = createServer({ noDelay: true }, (socket) => {
    const { onClose, onData } = scheduler.accept({
      // Real ports differ between runs, and must not get into the data.
      addresses: { remoteAddress: "127.0.0.1", remotePort: 0, localAddress: "127.0.0.1" },
      setTimeouts() {},
      send(bytes) {
        if (bytes.subarray(-READY.length - 1, -1).equals(READY)) waiting.delete(socket);
        socket.write(bytes);
      },
      close: () => void socket.end(),
    });
    socket.on("error", () => {});
    socket.on("data", (bytes) => {
      waiting.add(socket);
      onData(bytes);
    });
    socket.on("close", () => {
      waiting.delete(socket);
      onClose();
    });
  }).listen(0, "127.0.0.1");
  await once(listener, "listening");
  return {
    port: (listener.address() as AddressInfo).port,
    async close() {
      listener.close();
      await new Promise<void>((resolve) => scheduler.shutDown(resolve));
      cpSync(instance.data.path, folder, { recursive: true });
      instance.release();
    },
  };
}

/**
 * A clock that advances with each commit, and follows real time only while a client waits. The same program then leaves
 * the same timestamps every time, which a replay in another process needs.
 */
function steppedTiming(startUs: number, isClientWaiting: () => boolean): Timing {
  let nowUs = 0;
  return {
    nowUs: () => nowUs,
    wallClockUs: () => startUs + nowUs,
    wakeUs: () => STEP_US,
    syncUs: () => STEP_US,
    after(delayUs, what, run) {
      const dueUs = nowUs + delayUs;
      let timer: NodeJS.Timeout | undefined;
      const fire = (): void => {
        nowUs = Math.max(nowUs, dueUs);
        run();
      };
      const fireIfAwaited = (): void => {
        if (isClientWaiting()) fire();
        else timer = setTimeout(fireIfAwaited, POLL_MS);
      };
      if (what === "timeout") timer = setTimeout(fireIfAwaited, delayUs / US_PER_MS);
      else queueMicrotask(fire);
      return () => clearTimeout(timer);
    },
  };
}
