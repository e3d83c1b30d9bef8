import { readFileSync } from "node:fs";

/** The kernel's tables of the TCP connections in this network namespace. Only Linux has them. */
const TABLES = ["/proc/net/tcp", "/proc/net/tcp6"] as const;

/**
 * The unacknowledged bytes in the kernel's send queues, by local port. Ports with none are omitted, and the map is
 * empty if the tables are unavailable. Reading them takes milliseconds on a machine with a lot of memory.
 */
export function unacknowledgedBytes(): ReadonlyMap<number, number> {
  const bytes = new Map<number, number>();
  for (const file of TABLES) {
    for (const [port, count] of parseTcpTable(readIfThere(file))) bytes.set(port, count);
  }
  return bytes;
}

/**
 * Parses the proc(5) format `sl local_address rem_address st tx_queue:rx_queue ...`, with addresses as `IP:PORT` in
 * hexadecimal. If several connections share a local port, the one with the longest queue is used.
 */
export function parseTcpTable(text: string): ReadonlyMap<number, number> {
  const bytes = new Map<number, number>();
  for (const line of text.split("\n").slice(1)) {
    const [, port, state, queue] = ROW.exec(line) ?? [];
    if (port === undefined || state !== ESTABLISHED || queue === undefined) continue;
    const local = Number.parseInt(port, 16);
    const count = Number.parseInt(queue, 16);
    if (count > 0) bytes.set(local, Math.max(count, bytes.get(local) ?? 0));
  }
  return bytes;
}

const ROW = /^ *\d+: [0-9A-F]+:([0-9A-F]{4}) [0-9A-F]+:[0-9A-F]{4} ([0-9A-F]{2}) ([0-9A-F]{8}):/;
const ESTABLISHED = "01";

function readIfThere(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return "";
  }
}
