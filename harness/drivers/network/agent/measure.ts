import dgram from "node:dgram";
import { setTimeout as sleep } from "node:timers/promises";
import type { Json } from "../../../core/values/json.ts";
import type { NodeNetwork } from "./node-network.ts";
import { measureConnects, nextProbePort } from "./probe.ts";
import type { Flood, Measurement } from "./protocol.ts";

/** The port of the discard service (RFC 863), which is normally unused. */
const DISCARD_PORT = 9;
const PAUSE_MS = 5;

/** Measures the current behavior of the network in this namespace. */
export async function measure(network: NodeNetwork, measurement: Measurement): Promise<Json> {
  switch (measurement.kind) {
    case "connects": {
      const { address, port, times, timeoutMs } = measurement;
      return measureConnects(address, port, times, timeoutMs);
    }
    case "flood":
      return flood(network, measurement);
    case "counters":
      return network.counters();
  }
}

async function flood(
  network: NodeNetwork,
  wanted: Extract<Measurement, { kind: "flood" }>,
): Promise<Flood> {
  const { address, datagrams, bytes, durationMs } = wanted;
  const socket = dgram.createSocket("udp4");
  // Ignore "port unreachable" errors, which are expected.
  socket.on("error", () => {});
  socket.bind(nextProbePort());
  const before = await network.counters();
  const startedMs = performance.now();
  const datagram = Buffer.alloc(bytes);
  const sending: Promise<unknown>[] = [];
  const send = () => new Promise((done) => socket.send(datagram, DISCARD_PORT, address, done));
  // Spread the datagrams over the duration, because a burst would overflow the queue of a slow link.
  for (let sent = 0, part = 0; part < 1; ) {
    part = Math.min(1, (performance.now() - startedMs) / durationMs);
    for (; sent < datagrams * part; sent++) sending.push(send());
    await sleep(PAUSE_MS);
  }
  const after = await network.counters();
  const elapsedMs = Math.round((performance.now() - startedMs) * 100) / 100;
  // Closing earlier would discard datagrams that are still queued in the socket.
  void Promise.all(sending).then(() => socket.close());
  return { datagrams, elapsedMs, before, after };
}
