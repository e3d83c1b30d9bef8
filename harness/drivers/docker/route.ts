import { createSocket } from "node:dgram";
import { once } from "node:events";
import { hostname } from "node:os";
import type { Daemon } from "./daemon.ts";

/**
 * The most direct way from this process to a container: its address, a port that is published on the daemon's loopback,
 * or only a tunnel through the daemon's connection.
 */
export type Route = "address" | "published" | "tunnel";

/**
 * A socket or a loopback address can be forwarded from another machine, so the endpoint alone does not decide.
 * @param gateway the daemon's own address in the container's network, if it has one.
 */
export async function routeTo(daemon: Daemon, gateway: string | undefined): Promise<Route> {
  if (daemon.hostname === "docker-desktop" && /^(unix|npipe):/.test(daemon.endpoint))
    return "published";
  if (!daemon.isLocal || daemon.hostname !== hostname()) return "tunnel";
  if (daemon.isRootless) return "published";
  return gateway && (await isOwnAddress(gateway)) ? "address" : "tunnel";
}

/** `os.networkInterfaces` omits a bridge that has no container yet. */
async function isOwnAddress(address: string): Promise<boolean> {
  const socket = createSocket("udp4");
  const isBound = await once(socket.bind(0, address), "listening").then(
    () => true,
    () => false,
  );
  socket.close();
  return isBound;
}
