/**
 * Whether a node with this host shares the machine's network. The servers have no password, or a published one, so
 * every socket of such a node must listen on loopback.
 */
export function sharesNetwork(host: string): boolean {
  return host === "127.0.0.1";
}

/** Loopback on the machine's network, and all interfaces in a node's own network. */
export function listenAddressOf(host: string): string {
  return sharesNetwork(host) ? host : "0.0.0.0";
}
