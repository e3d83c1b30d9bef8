import net from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import type { Connects, Probed, ProbeOutcome, ProbeTarget } from "./protocol.ts";
import { PROBE_PORTS } from "./rules.ts";
import { hasUnacknowledged } from "./sockets.ts";

/** The retry interval for a silent target, so that one lost packet does not make an open link look blocked. */
const TRY_EVERY_MS = 100;

/** Connects to all targets concurrently. Each is retried until it responds or `timeoutMs` has passed. */
export function probe(
  targets: readonly ProbeTarget[],
  timeoutMs: number,
): Promise<readonly Probed[]> {
  return Promise.all(
    targets.map((target) =>
      target.speaks ? probeWithData(target, timeoutMs) : probeConnect(target, timeoutMs),
    ),
  );
}

/** Connects and sends data. If the link blocks payload, the peer's kernel must not acknowledge even one byte. */
async function probeWithData(target: ProbeTarget, timeoutMs: number): Promise<Probed> {
  const result: { outcome: ProbeOutcome; connectUs: number | null } = {
    outcome: "silent",
    connectUs: null,
  };
  const socket = connect(target.address, target.port, (outcome, connectUs) => {
    Object.assign(result, { outcome, connectUs });
  });
  socket.once("connect", () => socket.write("?"));
  await sleep(timeoutMs);
  const { localPort } = socket;
  if (result.outcome === "open" && localPort !== undefined && (await hasUnacknowledged(localPort)))
    result.outcome = "unheard";
  socket.resetAndDestroy();
  return { node: target.node, ...result };
}

function probeConnect(target: ProbeTarget, timeoutMs: number): Promise<Probed> {
  return new Promise((resolve) => {
    const attempts: net.Socket[] = [];
    const finish = (outcome: ProbeOutcome, connectUs: number | null): void => {
      clearInterval(again);
      clearTimeout(end);
      for (const socket of attempts) socket.destroy();
      resolve({ node: target.node, outcome, connectUs });
    };
    const attempt = (): void => {
      const socket = connect(target.address, target.port, finish);
      // Reset the connection, so that neither side keeps a half-open or closing socket.
      socket.once("connect", () => socket.resetAndDestroy());
      attempts.push(socket);
    };
    const again = setInterval(attempt, TRY_EVERY_MS);
    const end = setTimeout(() => finish("silent", null), timeoutMs);
    attempt();
  });
}

/** Opens `times` connections concurrently and reports how long each took to get a response. */
export async function measureConnects(
  address: string,
  port: number,
  times: number,
  timeoutMs: number,
): Promise<Connects> {
  const durations = await Promise.all(
    Array.from({ length: times }, () => timeConnect(address, port, timeoutMs)),
  );
  const responded = durations.filter((us) => us !== null);
  return { connectUs: responded.sort((a, b) => a - b), silent: times - responded.length };
}

function timeConnect(address: string, port: number, timeoutMs: number): Promise<number | null> {
  return new Promise((resolve) => {
    const finish = (connectUs: number | null): void => {
      clearTimeout(end);
      socket.destroy();
      resolve(connectUs);
    };
    const socket = connect(address, port, (_, connectUs) => finish(connectUs));
    socket.once("connect", () => socket.resetAndDestroy());
    const end = setTimeout(() => finish(null), timeoutMs);
  });
}

let probeCount = 0;

/** The source port for a probe. Ports take turns, so that each is free again before its next use. */
export function nextProbePort(): number {
  return PROBE_PORTS.first + (probeCount++ % PROBE_PORTS.count);
}

type OnResponse = (outcome: ProbeOutcome, connectUs: number) => void;

/** Calls `onAnswer` if the peer accepts, refuses or resets. Does not call it on silence or if there is no route. */
function connect(address: string, port: number, onResponse: OnResponse): net.Socket {
  const startedMs = performance.now();
  const response = (outcome: ProbeOutcome): void => {
    onResponse(outcome, Math.round((performance.now() - startedMs) * 1000));
  };
  // If the peer exits, the socket must stay open to show whether its data was acknowledged.
  const socket = net.connect({
    port,
    host: address,
    localPort: nextProbePort(),
    allowHalfOpen: true,
  });
  socket.once("connect", () => response("open"));
  socket.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code === "ECONNREFUSED") response("refused");
    if (error.code === "ECONNRESET") response("reset");
  });
  return socket;
}
