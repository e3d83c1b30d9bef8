import type { Verification } from "../../cluster/cluster.ts";
import { NOT_DOWN } from "../../cluster/common/process-faults.ts";
import {
  capabilitiesOf,
  type FaultTable,
  type PartitionedLinks,
} from "../../cluster/fault-table.ts";
import type { ClientFaultTarget } from "../../cluster/proxy/client-faults.ts";
import { assert } from "../../core/assert.ts";
import { serverDiskFaults } from "../../core/faults/faults.ts";
import type { IoSites } from "../../core/faults/io-sites.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import { deriveSeed } from "../../core/random.ts";
import type { Clock } from "../../core/time/clock.ts";
import { withDeadline } from "../../core/time/waiting.ts";
import type { Ending } from "../engine/incarnation.ts";
import { ServiceNode } from "../nodejs/service-node.ts";
import type { SteppedNode } from "../stepper/stepped-node.ts";
import type { Tcp } from "../tcp/tcp.ts";
import type { ServiceMember } from "./service-member.ts";
import type { ServerNode } from "./service-processes.ts";
import { isIn, SHARED_SIM_FAULTS, type SimTarget } from "./shared-faults.ts";

/** The time between SIGTERM and SIGKILL in plans of earlier releases, which record none. */
const GRACE_MS = 3_000;
const KILLED: Ending = { by: "signal", how: "was killed" };
/** How each crash ends a process. */
export const ENDINGS = { kill: KILLED, "power-loss": { by: "power", how: "lost power" } } as const;

export interface ServiceTarget extends SimTarget, ClientFaultTarget {
  readonly node: ServerNode;
  readonly clock: Clock;
  readonly tcp: Tcp;
  readonly member: ServiceMember;
  readonly sites: IoSites;
  /** Runs `run` in an event of the clients. An event of a node must not settle their promises. */
  notify(run: () => void): void;
  /** Starts the node and waits until it is ready. Returns null, or what went wrong. */
  start(): Promise<string | null>;
}

export interface SteppedTarget extends ServiceTarget {
  readonly node: SteppedNode;
}

/** The faults of simulated Node.js programs and servers. */
export const SERVICE_FAULTS: FaultTable<ServiceTarget, PartitionedLinks> = {
  ...SHARED_SIM_FAULTS,
  kill: {
    inject(target) {
      const loss = target.node instanceof ServiceNode ? target.node.beforeStop("kill") : {};
      return { holds: end(target, KILLED).holds, evidence: { state: target.node.state, ...loss } };
    },
  },
  terminate: {
    async inject(target, { graceMs = GRACE_MS }) {
      const { clock, member, node } = target;
      if (node.state === "down") return end(target, KILLED);
      const ended = member.expectEnd();
      const startNs = clock.now();
      node.resume();
      node.signal("SIGTERM");
      const ending = await withDeadline<Ending | null>(clock, graceMs, ended, () => null);
      const { how } = ending ?? KILLED;
      const tookMs = (clock.now() - startNs) / NS_PER_MS;
      const evidence = { state: "down", how, tookMs, graceMs, graceSufficed: ending !== null };
      return { holds: end(target, KILLED).holds, evidence };
    },
  },
  "power-loss": {
    inject(target) {
      assert(target.node instanceof ServiceNode, "a stepped node has its own handler");
      const { disk, incarnation, machine, name } = target.node;
      const loss = target.node.beforeStop("power-loss");
      const { holds } = end(target, ENDINGS["power-loss"]);
      const { lost, kept, oldestLostMs } = disk.losePower(
        deriveSeed(machine.seed, "power", incarnation),
      );
      machine.observer.onPowerLost?.(name, lost, kept, disk.lostChanges);
      return {
        holds,
        evidence: {
          state: "down",
          lostWrites: lost,
          keptWrites: kept,
          ...(lost > 0 && { oldestLostMs }),
          ...loss,
        },
      };
    },
  },
  reset: {
    inject: ({ id, tcp }) => ({ holds: true, evidence: { resetConnections: tcp.reset(id) } }),
    heal({ id, tcp }) {
      tcp.resetting.delete(id);
      return { holds: true, evidence: null };
    },
  },
  "disk-full": {
    inject({ id, node }) {
      const unsupported = `${id} is a server, whose files are not on the simulated disk`;
      if (!(node instanceof ServiceNode && node.usesDisk))
        return { holds: false, evidence: null, unsupported };
      node.disk.isFull = true;
      return { holds: true, evidence: { full: true } };
    },
    async heal(target) {
      if (target.node instanceof ServiceNode) target.node.disk.isFull = false;
      if (target.member.downFor === "disk-full") return restartAfter("disk-full", target);
      return { holds: true, evidence: { full: false, restarted: false } };
    },
  },
  clog: "TCP already delivers held data after a partition; use partition",
  cpu: "simulated code takes no time",
  corruption: "the simulator does not corrupt the files of Node.js programs",
  ...serverDiskFaults("needs a real disk; use --on docker, or use power-loss in the simulator"),
};

export const SERVICE_CAPABILITIES = capabilitiesOf(SERVICE_FAULTS);

/** A node that runs but is not ready may be waiting for others that are still down. */
export async function restart({ id, node, start }: ServiceTarget): Promise<Verification> {
  if (node.state !== "down") return NOT_DOWN;
  const problem = await start();
  const { state } = node;
  if (problem === null) return { holds: true, evidence: { state } };
  if (state !== "down") return { holds: true, evidence: { state, notYet: problem } };
  const exit = node.ending?.by === "itself" && { how: node.ending.how };
  return { holds: false, evidence: { error: `${id} did not start: ${problem}`, ...exit } };
}

/** The fault is not healed until the node is back, so after a failed start the next heal tries again. */
export async function restartAfter(
  fault: NonNullable<ServiceMember["downFor"]>,
  target: ServiceTarget,
): Promise<Verification> {
  const restarted = await restart(target);
  if (!restarted.holds && target.node.ending?.by === "itself") target.member.downFor ??= fault;
  return restarted;
}

export function end({ member, node }: ServiceTarget, ending: Ending): Verification {
  void member.expectEnd();
  node.end(ending);
  return isIn(node, "down");
}
