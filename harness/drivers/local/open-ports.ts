import { execFile } from "node:child_process";
import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import type { NodeId } from "../../core/ids.ts";
import { environmentOf, parentOf, processIds } from "../common/process-state.ts";

/** A port on which a node listens beyond loopback. */
export interface OpenPort {
  readonly node: NodeId;
  readonly protocol: "TCP" | "UDP";
  readonly port: number;
}

/** How to recognize the processes of a running node. */
export interface NodeProcesses {
  readonly node: NodeId;
  readonly groupId: number;
  /** Text that is only in the environment of this node's processes. It also finds a daemon that has left the group. */
  readonly mark: string;
}

/** Clients bind UDP sockets to all interfaces too, but on ephemeral ports. */
const FIRST_EPHEMERAL_PORT = 32_768;
const TABLES = [
  { file: "tcp", protocol: "TCP", listening: "0A" },
  { file: "tcp6", protocol: "TCP", listening: "0A" },
  { file: "udp", protocol: "UDP", listening: "07" },
  { file: "udp6", protocol: "UDP", listening: "07" },
] as const;
/** 127.0.0.0/8, also mapped to IPv6, and ::1, as a little-endian kernel prints them. */
const LOOPBACK_IN_PROC = /^(?:(?:0{16}FFFF0000)?\w{6}7F|0{24}01000000)$/;
const LSOF_TIMEOUT_MS = 5_000;

/** The ports on which other machines could reach these nodes, which share this process's network. */
export async function openPortsOf(nodes: readonly NodeProcesses[]): Promise<readonly OpenPort[]> {
  if (nodes.length === 0) return [];
  return process.platform === "linux" ? fromProc(nodes) : fromLsof(nodes);
}

function fromProc(nodes: readonly NodeProcesses[]): readonly OpenPort[] {
  const sockets = new Map<string, Omit<OpenPort, "node">>(TABLES.flatMap(openSocketsIn));
  if (sockets.size === 0) return [];
  const nodeOf = (pid: number | null): NodeId | undefined => {
    if (!pid) return undefined;
    // Some servers overwrite their environment with their title, so a process also belongs to its parent's node.
    const environment = environmentOf(pid).join();
    return nodes.find(({ mark }) => environment.includes(mark))?.node ?? nodeOf(parentOf(pid));
  };
  return processIds().flatMap((pid) => {
    const node = nodeOf(pid);
    if (node === undefined) return [];
    return filesOf(pid).flatMap((file) => {
      const socket = sockets.get(file);
      return socket ? { node, ...socket } : [];
    });
  });
}

/** Keyed by the target of the socket's link in /proc/PID/fd. */
function openSocketsIn({ file, listening, protocol }: (typeof TABLES)[number]) {
  const text = unlessGone(() => readFileSync(`/proc/self/net/${file}`, "utf8")) ?? "";
  return text.split("\n").flatMap((line) => {
    const [, local = "", , state, , , , , , inode] = line.trim().split(/\s+/);
    const [address = "", hexPort = ""] = local.split(":");
    const port = Number.parseInt(hexPort, 16);
    const isClient = protocol === "UDP" && port >= FIRST_EPHEMERAL_PORT;
    if (state !== listening || isClient || LOOPBACK_IN_PROC.test(address)) return [];
    return [[`socket:[${inode}]`, { protocol, port }] as const];
  });
}

function filesOf(pid: number): readonly string[] {
  const folder = `/proc/${pid}/fd`;
  const names = unlessGone(() => readdirSync(folder)) ?? [];
  return names.flatMap((name) => unlessGone(() => readlinkSync(`${folder}/${name}`)) ?? []);
}

/** A process can exit or close a file at any time, and a kernel can lack IPv6. */
function unlessGone<Value>(read: () => Value): Value | null {
  try {
    return read();
  } catch {
    return null;
  }
}

/** For macOS, which has no /proc. Finds only the TCP ports of each node's process group. */
export async function fromLsof(nodes: readonly NodeProcesses[]): Promise<readonly OpenPort[]> {
  const groups = nodes.map(({ groupId }) => groupId).join();
  const args = ["-nP", "-a", "-g", groups, "-iTCP", "-sTCP:LISTEN", "-Fgn"];
  // lsof also fails if one of the groups has no such socket.
  const output = await new Promise<string>((resolve) => {
    execFile("lsof", args, { timeout: LSOF_TIMEOUT_MS }, (_, stdout) => resolve(stdout));
  });
  return output.split(/^p/m).flatMap((text) => {
    const owner = nodes.find(({ groupId }) => text.includes(`\ng${groupId}\n`));
    const listeners = [...text.matchAll(/^n(?!127\.|\[::1\]|\[::ffff:127\.).*:(\d+)$/gm)];
    return owner
      ? listeners.map(([, port]) => ({ node: owner.node, protocol: "TCP", port: Number(port) }))
      : [];
  });
}
