import { UsageError } from "../../../../core/errors.ts";
import type { Incarnation } from "../../../engine/incarnation.ts";
import { outside } from "../../../nodejs/sim-process.ts";
import { acceptConnections } from "../../connections.ts";
import type { EngineRunner, ServerHost } from "../../server.ts";
import { Backend } from "./backend.ts";
import { REAL_SERVER_HINT } from "./limits.ts";
import { SharedBackend } from "./shared-backend.ts";

const US_PER_MS = 1_000;

/** Runs PGlite in place of a PostgreSQL server. A crash keeps all commits, except those to unlogged tables. */
export const PGLITE_RUNNER: EngineRunner = {
  async open(_, host) {
    const { machine } = host;
    const backend = await Backend.acquire(machine.seed, () => machine.wallClockMs());
    let shared: SharedBackend | undefined;
    return {
      main(incarnation) {
        shared = serve(backend, incarnation, host);
      },
      shutDown(exit) {
        shared?.shutDown();
        exit();
      },
      close: async () => backend.release(),
    };
  },
  async serveForSetup() {
    throw new UsageError("A program outside the simulator cannot connect to PGlite", {
      hint: REAL_SERVER_HINT,
    });
  },
};

function serve(backend: Backend, incarnation: Incarnation, host: ServerHost): SharedBackend {
  const { node, observer } = incarnation.machine;
  const log = (line: string): void => observer.onOutput?.(node, "stderr", `${line}\n`);
  const shared = new SharedBackend(
    {
      parameters: backend.parameters,
      execute: (requests) => outside(() => backend.execute(requests)),
    },
    {
      onEvicted(why) {
        log(why);
        host.reportDeparture(`${why}. A real server would not have. ${REAL_SERVER_HINT}`);
      },
      after: (delayMs, run) => incarnation.schedule(delayMs * US_PER_MS, "blocked", run),
      refuse: (what) => incarnation.refuse(`${what} on PGlite`, REAL_SERVER_HINT),
    },
  );
  incarnation.onExit(() => shared.onExit());
  acceptConnections(incarnation, host.port, (connection) => {
    const session = shared.open(connection);
    return {
      onData: (bytes) => shared.receive(session, bytes),
      onClose: () => shared.close(session),
    };
  });
  log("PGlite is ready to accept connections. It runs one transaction at a time.");
  return shared;
}
