import { createServer, type Socket } from "node:net";
import { assert } from "../../../core/assert.ts";
import { deriveSeed, drawBelow } from "../../../core/random.ts";
import type { Incarnation, Machine, StandIn } from "../../nodejs/incarnation.ts";
import { outside } from "../../nodejs/sim-process.ts";
import { Backend } from "./backend.ts";
import type { Connection } from "./session.ts";
import { SharedBackend } from "./shared-backend.ts";

/** A response waits this long, so a crash can fall between a commit and its acknowledgment. */
const RESPONSE_US = { least: 100, spread: 900 } as const;
const US_PER_MS = 1_000;
const REFUSAL_HINT =
  "In the simulator, all connections share one PostgreSQL backend (see docs/simulation.md). Use --on local for a real server.";

/** Runs PGlite in place of a PostgreSQL server. Committed data survives every crash, and nothing else does. */
export function postgresStandIn(machine: Machine, port: number): StandIn {
  let backend: Backend | null = null;
  return {
    async prepare() {
      backend = await Backend.acquire(machine.seed, () => machine.wallClockMs());
    },
    main(incarnation) {
      assert(backend !== null, () => "PostgreSQL was started before it was prepared");
      serve(backend, incarnation, port);
    },
    async dispose() {
      backend?.release();
      backend = null;
    },
  };
}

function serve(backend: Backend, incarnation: Incarnation, port: number): void {
  const { node, observer } = incarnation.machine;
  const log = (line: string): void => observer.onOutput?.(node, "stderr", `${line}\n`);
  const shared = new SharedBackend(
    {
      parameters: backend.parameters,
      execute: (requests) => outside(() => backend.execute(requests)),
    },
    {
      log,
      after: (delayMs, run) => incarnation.schedule(delayMs * US_PER_MS, "blocked", run),
      refuse: (what) => incarnation.refuse(`${what} for a client`, REFUSAL_HINT),
    },
  );
  incarnation.onExit(() => shared.crash());
  const seed = deriveSeed(incarnation.seed, "responses");
  let count = 0;
  const later = (run: () => void): void => {
    const delayUs = RESPONSE_US.least + drawBelow(seed, count++, RESPONSE_US.spread);
    incarnation.schedule(delayUs, "response", run);
  };
  createServer((socket) => {
    const session = shared.open(connectionOf(socket, later));
    socket.on("data", (bytes) => shared.receive(session, bytes));
    socket.on("error", () => {}).on("close", () => shared.close(session));
  }).listen(port);
  log("PGlite is ready to accept connections. It runs one transaction at a time.");
}

function connectionOf(socket: Socket, later: (run: () => void) => void): Connection {
  const unsent: Buffer[] = [];
  const flush = (): void => {
    const bytes = Buffer.concat(unsent.splice(0));
    if (bytes.length > 0 && socket.writable) socket.write(bytes);
  };
  return {
    send(bytes) {
      if (unsent.push(bytes) === 1) later(flush);
    },
    close() {
      flush();
      socket.end();
    },
  };
}
