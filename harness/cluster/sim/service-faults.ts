import { HarnessError } from "../../core/errors.ts";
import { FAULT_NAMES, type FaultName, serverDiskFaults } from "../../core/faults/faults.ts";
import type { NodeId } from "../../core/ids.ts";
import { deriveSeed } from "../../core/random.ts";
import type { Clock } from "../../core/time/clock.ts";
import { withDeadline } from "../../core/time/waiting.ts";
import type { ServiceNode } from "../../simulator/nodejs/service-node.ts";
import type { Ending } from "../../simulator/nodejs/sim-process.ts";
import type { Tcp } from "../../simulator/nodejs/tcp.ts";
import { untilWriting } from "../../simulator/programs/sim-processes.ts";
import type {
  Capabilities,
  Grudge,
  Network,
  NodeFaults,
  Processes,
  ProcessState,
  Verification,
} from "../cluster.ts";
import { DroppedMessages, withDroppedTraffic } from "../common/dropped-traffic.ts";

const UNSUPPORTED: Partial<Record<FaultName, string>> = {
  freeze: "simulated nodes have no container; use pause, which has the same effect",
  clog: "TCP already delivers held data after a partition; use partition",
  bandwidth: "simulated links have unlimited bandwidth; use packet to delay messages",
  cpu: "simulated code takes no time",
  memory: "simulated nodes share the memory of this process",
  upgrade: "a simulated program has only one version",
  ...serverDiskFaults("needs a real disk; use --on docker, or use power-loss in the simulator"),
  corruption: "the simulator does not corrupt the files of Node.js programs",
};

/** The faults that the simulator supports for Node.js programs. */
export const SERVICE_CAPABILITIES = Object.fromEntries(
  FAULT_NAMES.map((fault) => [fault, UNSUPPORTED[fault] ?? null]),
) as Capabilities;

/** The time between SIGTERM and SIGKILL. */
const GRACE_MS = 3_000;
const KILLED: Ending = { by: "signal", how: "was killed" };

export interface FaultTargets {
  readonly clock: Clock;
  readonly tcp: Tcp;
  readonly nodes: readonly NodeId[];
  node(name: NodeId): ServiceNode;
  /** Starts a node and waits until it is ready. Returns null, or what went wrong. */
  start(name: NodeId): Promise<string | null>;
  /** Declares that a fault is stopping the node. Resolves when it has exited. */
  expectEnd(name: NodeId): Promise<Ending>;
  isDownForDisk(name: NodeId): boolean;
}

export function serviceNetwork({ nodes, tcp: { links } }: FaultTargets): Network {
  const held = new DroppedMessages();
  const partition = async (grudge: Grudge): Promise<Verification> => {
    links.partition(grudge);
    const cutLinks = nodes.flatMap((from) =>
      nodes.filter((to) => links.between(from, to).isBlocked).map((to) => `${from}->${to}`),
    );
    const verification = { holds: true, evidence: { cutLinks } };
    const count = held.onPartition(grudge, links.heldPackets);
    return count === null ? verification : withDroppedTraffic(verification, count);
  };
  return { partition, heal: () => partition(new Map()) };
}

export function serviceProcesses(targets: FaultTargets): Processes {
  const { clock, expectEnd, node } = targets;
  const isIn = (name: NodeId, wanted: ProcessState): Verification => {
    const { state } = node(name);
    return { holds: state === wanted, evidence: { state } };
  };
  const end = (name: NodeId, ending: Ending): Verification => {
    void expectEnd(name);
    node(name).end(ending);
    return isIn(name, "down");
  };
  return {
    kill: async (name) => end(name, KILLED),
    async terminate(name) {
      if (node(name).state === "down") return end(name, KILLED);
      const ended = expectEnd(name);
      node(name).resume();
      node(name).signal("SIGTERM");
      const { how } = await withDeadline(clock, GRACE_MS, ended, () => KILLED);
      return { holds: end(name, KILLED).holds, evidence: { state: "down", how } };
    },
    async losePower(name) {
      const { disk, incarnation, machine } = node(name);
      const { holds } = end(name, { by: "power", how: "lost power" });
      const seed = deriveSeed(machine.seed, "power", incarnation);
      const { lost = 0, kept = 0 } = disk?.losePower(seed) ?? {};
      machine.observer.onPowerLost?.(name, lost, kept);
      return { holds, evidence: { state: "down", lostWrites: lost, keptWrites: kept } };
    },
    corrupt: () => unsupported("corruption"),
    isCorrupted: () => false,
    restart: (name) => restart(targets, name),
    async pause(name) {
      node(name).pause();
      return isIn(name, "paused");
    },
    async resume(name) {
      node(name).resume();
      return { ...isIn(name, "running"), holds: node(name).state !== "paused" };
    },
    freeze: () => unsupported("freeze"),
    thaw: () => unsupported("freeze"),
    state: (name) => node(name).state,
    untilWriting: (names, wait) =>
      untilWriting(
        clock,
        names.flatMap((name) => node(name).disk ?? []),
        wait,
      ),
  };
}

/** A node that runs but is not ready may be waiting for others that are still down. */
async function restart({ node, start }: FaultTargets, name: NodeId): Promise<Verification> {
  if (node(name).state !== "down")
    return { holds: false, evidence: { error: "the node was not down" } };
  const problem = await start(name);
  const { state } = node(name);
  if (problem === null) return { holds: true, evidence: { state } };
  if (state !== "down") return { holds: true, evidence: { state, notYet: problem } };
  return { holds: false, evidence: { error: `${name} did not start: ${problem}` } };
}

export function serviceNodeFaults(targets: FaultTargets): NodeFaults {
  const { node, tcp } = targets;
  return {
    async inject(name, nodeFault) {
      const { clock, disk, usesDisk } = node(name);
      switch (nodeFault.kind) {
        case "packet":
          tcp.links.shape(name, nodeFault.conditions);
          return { holds: true, evidence: { ...nodeFault.conditions } };
        case "reset":
          return { holds: true, evidence: { resetConnections: tcp.reset(name) } };
        case "clock": {
          const { driftPpm, offsetMs } = nodeFault;
          const beforeMs = clock.realtime();
          clock.skew(offsetMs, driftPpm);
          return { holds: true, evidence: { jumpedMs: clock.realtime() - beforeMs, driftPpm } };
        }
        case "disk-full":
          if (!usesDisk)
            return {
              holds: false,
              evidence: null,
              unsupported: `${name} is a server, whose files are not on the simulated disk`,
            };
          disk.isFull = true;
          return { holds: true, evidence: { full: true } };
        default:
          return unsupported(nodeFault.kind);
      }
    },
    async heal(name, kind) {
      const { clock, disk } = node(name);
      if (kind === "packet") tcp.links.shape(name, null);
      if (kind === "reset") tcp.resetting.delete(name);
      if (kind === "clock") clock.skew(0, 0);
      if (kind !== "disk-full") return { holds: true, evidence: null };
      disk.isFull = false;
      if (targets.isDownForDisk(name)) return restart(targets, name);
      return { holds: true, evidence: { full: false, restarted: false } };
    },
  };
}

async function unsupported(fault: FaultName): Promise<never> {
  throw new HarnessError(
    `The simulator does not support ${fault}: ${UNSUPPORTED[fault] ?? "not for Node.js programs"}`,
  );
}
