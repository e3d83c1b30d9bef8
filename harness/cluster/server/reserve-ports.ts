import { randomInt } from "node:crypto";
import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { createServer } from "node:net";
import { errorCodeOf, HarnessError } from "../../core/errors.ts";

/** Loopback ports that no other caller of {@link reservePorts} gets, in any process of this machine. */
export interface PortReservation {
  readonly ports: readonly number[];
  /** The end of this process also releases the ports. */
  release(): void;
}

const LOOPBACK = "127.0.0.1";
/** Below the ephemeral ports, which any connection could take while a node is starting or down. */
const FIRST_PORT = 20_001;
/** Only odd ports are given out. */
const CANDIDATES = 5_000;

/**
 * Reserves ports that are currently free. A node must be able to bind its port, so the lock for a port is a UDP socket
 * on the next port.
 * @throws HarnessError if too few ports are free.
 */
export async function reservePorts(count: number): Promise<PortReservation> {
  const locks = new Map<number, Socket>();
  const release = (): void => {
    for (const lock of locks.values()) lock.close();
    locks.clear();
  };
  // A random start avoids the ports of the last cluster, whose connections may linger.
  const start = randomInt(CANDIDATES);
  try {
    for (let step = 0; step < CANDIDATES && locks.size < count; step++) {
      const port = FIRST_PORT + 2 * ((start + step) % CANDIDATES);
      const lock = await bindUdp(port + 1);
      if (lock === null) continue;
      locks.set(port, lock);
      if (await isFree(port)) continue;
      lock.close();
      locks.delete(port);
    }
    if (locks.size < count)
      throw new HarnessError(
        `The nodes need ${count} ports, but only ${locks.size} of the odd ports from ${FIRST_PORT} to ${FIRST_PORT + 2 * (CANDIDATES - 1)} are free`,
        { hint: "Start fewer nodes or fewer clusters at once, or use --on docker." },
      );
  } catch (thrown) {
    release();
    throw thrown;
  }
  return { ports: [...locks.keys()], release };
}

/** Null if the port is taken. */
async function bindUdp(port: number): Promise<Socket | null> {
  const socket = createSocket("udp4").unref();
  try {
    await once(socket.bind({ address: LOOPBACK, port, exclusive: true }), "listening");
    return socket;
  } catch (thrown) {
    socket.close();
    if (errorCodeOf(thrown) === "EADDRINUSE") return null;
    throw thrown;
  }
}

async function isFree(port: number): Promise<boolean> {
  const server = createServer((socket) => socket.destroy());
  try {
    await once(server.listen({ host: LOOPBACK, port, exclusive: true }), "listening");
  } catch (thrown) {
    if (errorCodeOf(thrown) === "EADDRINUSE") return false;
    throw thrown;
  }
  await once(server.close(), "close");
  return true;
}
