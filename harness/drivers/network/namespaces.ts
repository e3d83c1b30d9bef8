import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { once } from "node:events";
import { HarnessError, messageOf } from "../../core/errors.ts";
import type { NodeId } from "../../core/ids.ts";
import { compiledEntry } from "../../node/compiled-entry.ts";
import { WITHOUT_CERTIFICATES } from "../../node/without-certificates.ts";
import { type AgentClient, connectAgent } from "./agent/agent-client.ts";
import { CONNECTION_SYSCTLS } from "./long-lived-connections.ts";

/**
 * One network namespace per node, joined by a bridge in its own namespace and isolated from the machine's network. The
 * kernel removes a namespace with its last process, so nothing is left behind however the controller exits.
 */
export interface Namespaces {
  readonly all: ReadonlyMap<NodeId, Namespace>;
  /** Stops the agents and removes the bridge. Never rejects. */
  close(): Promise<void>;
}

export interface Namespace {
  readonly address: string;
  readonly agent: AgentClient;
  /** The command prefix that runs a program in this namespace. */
  readonly enter: readonly string[];
}

export interface NamespacesOptions {
  readonly nodes: readonly NodeId[];
  readonly env?: NodeJS.ProcessEnv;
}

/** The address of the node with this index, the same in every run. Supports up to 60,000 nodes. */
export function addressAt(node: number): string {
  return `10.99.${Math.floor(node / 250)}.${1 + (node % 250)}`;
}

/**
 * Needs root on Linux, and the programs `ip`, `unshare` and `nsenter`.
 * @throws HarnessError with the output of the program that failed.
 */
export async function openNamespaces(options: NamespacesOptions): Promise<Namespaces> {
  const { nodes } = options;
  const env = { ...(options.env ?? process.env), ...WITHOUT_CERTIFICATES };
  const running: ChildProcessWithoutNullStreams[] = [];
  const start = (...command: readonly string[]): ChildProcessWithoutNullStreams => {
    // Use a separate process group, so that Ctrl-C reaches only the controller, which stops the child later.
    const child = spawn("unshare", ["--net", ...command], { env, detached: true });
    child.on("error", () => {});
    running.push(child);
    return child;
  };
  const close = async (): Promise<void> => {
    await Promise.all(running.map(ended));
  };
  try {
    const bridge = start("sh", "-c", BRIDGE);
    await firstOutput(bridge);
    const open = nodes.map(async (node, index): Promise<[NodeId, Namespace]> => {
      const agent = start(process.execPath, compiledEntry(AGENT), String(index));
      const streams = { input: agent.stdin, output: agent.stdout, errors: agent.stderr };
      const client = connectAgent(streams, { node });
      // A response shows that the agent is running inside its new namespace.
      await client.probe([], 1);
      await plug(Number(bridge.pid), Number(agent.pid), index);
      return [node, { address: addressAt(index), agent: client, enter: enter(agent.pid) }];
    });
    // Wait for all, so that one failure does not trigger cleanup while others are still starting.
    await Promise.allSettled(open);
    return { all: new Map(await Promise.all(open)), close };
  } catch (thrown) {
    await close();
    throw new HarnessError(
      `Could not create network namespaces for the nodes: ${messageOf(thrown)}`,
      {
        hint: "Run with --on docker, or run without network faults, for example with --faults kill,pause.",
      },
    );
  }
}

const AGENT = "harness/drivers/network/agent/agent-main.js";
const BRIDGE = "ip link add br0 type bridge && ip link set br0 up && echo up && exec cat";

async function firstOutput(child: ChildProcessWithoutNullStreams): Promise<void> {
  let errors = "";
  child.stderr.on("data", (chunk) => {
    errors += chunk;
  });
  const failed = once(child, "close").then(() => {
    throw new Error(errors.trim() || "the bridge process exited immediately");
  });
  failed.catch(() => {});
  await Promise.race([once(child.stdout, "data"), failed]);
}

/** Connects a node to the bridge with a veth pair, and configures its address and TCP settings. */
async function plug(bridge: number, node: number, index: number): Promise<void> {
  const end = `v${index}`;
  await inShell(bridge, [
    `ip link add ${end} type veth peer name eth0 netns ${node}`,
    `ip link set ${end} master br0 up`,
  ]);
  const settings = Object.entries(CONNECTION_SYSCTLS).map(([name, value]) => {
    const file = `/proc/sys/${name.replaceAll(".", "/")}`;
    return `if [ -e ${file} ]; then echo ${value} >${file}; fi`;
  });
  await inShell(node, [
    `ip address add ${addressAt(index)}/16 dev eth0`,
    "ip link set lo up",
    "ip link set eth0 up",
    ...settings,
  ]);
}

async function inShell(pid: number, lines: readonly string[]): Promise<void> {
  const { execa } = await import("execa");
  await execa({ cleanup: false })`${enter(pid)} sh -ec ${lines.join("\n")}`;
}

function enter(pid: number | undefined): readonly string[] {
  return ["nsenter", `--target=${pid}`, "--net", "--"];
}

async function ended(child: ChildProcessWithoutNullStreams): Promise<void> {
  if (child.pid === undefined || child.exitCode !== null || child.signalCode !== null) return;
  const exited = once(child, "exit");
  child.stdin.end();
  await exited;
}
