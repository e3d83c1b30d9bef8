import { deriveSeed, drawBelow } from "../../../../core/random.ts";
import type { Incarnation } from "../../../engine/incarnation.ts";
import { running } from "../../../nodejs/sim-process.ts";
import { SyncTimes } from "../../../programs/sync-times.ts";
import { acceptConnections } from "../../connections.ts";
import type { EngineRunner } from "../../server.ts";
import { Instance } from "./instance.ts";
import { Scheduler, type Timing } from "./scheduler.ts";
import { serveForSetup } from "./setup-server.ts";

const US_PER_MS = 1_000;
const WAKE_US = { least: 10, spread: 200 } as const;

/** Runs a real PostgreSQL server. A kill is a real SIGKILL, and the next start recovers from the write-ahead log. */
export const POSTGRES_RUNNER: EngineRunner = {
  async open(options, { port }) {
    const instance = Instance.acquire(options);
    let scheduler: Scheduler | undefined;
    return {
      main(incarnation) {
        scheduler = guarded(() => serve(instance, incarnation, port));
      },
      // A fast shutdown, which is how the official image and `pg_ctl stop` stop the server.
      shutDown: (exit) => guarded(() => (scheduler?.isRunning ? scheduler.shutDown(exit) : exit())),
      close: async () => instance.release(),
    };
  },
  serveForSetup,
};

function serve(instance: Instance, incarnation: Incarnation, port: number): Scheduler {
  const { machine, seed } = incarnation;
  const syncTimes = new SyncTimes(machine.seed, machine.node);
  syncTimes.restart(deriveSeed(seed, "syncs"));
  const wakeSeed = deriveSeed(seed, "wakes");
  let wakeCount = 0;
  const timing: Timing = {
    nowUs: () => machine.nowUs(),
    wallClockUs: () => machine.wallClockMs() * US_PER_MS + (machine.nowUs() % US_PER_MS),
    after: (delayUs, what, run) => incarnation.schedule(delayUs, what, () => guarded(run)),
    wakeUs: () => WAKE_US.least + drawBelow(wakeSeed, wakeCount++, WAKE_US.spread),
    syncUs: () => syncTimes.nextUs(),
  };
  instance.host.setSeed(deriveSeed(seed, "postgresql"));
  const log = (text: string): void => machine.observer.onOutput?.(machine.node, "stderr", text);
  const scheduler = new Scheduler(instance, timing, log);
  incarnation.onExit(() => scheduler.kill());
  acceptConnections(incarnation, port, (connection) => {
    const handler = guarded(() => scheduler.accept(connection));
    return {
      onData: (bytes) => guarded(() => handler?.onData(bytes)),
      onClose: () => guarded(() => handler?.onClose()),
    };
  });
  return scheduler;
}

/** An error here is Faultline's own. It must end the run, and not count as a crash of the node. */
function guarded<T>(work: () => T): T | undefined {
  const simulation = running?.simulation;
  try {
    return work();
  } catch (thrown) {
    simulation?.fail(thrown);
    return undefined;
  }
}
