import type { Verification } from "../../cluster/cluster.ts";
import { BYZANTINE, type ByzantineTarget } from "../../cluster/common/byzantine-nodes.ts";
import { PROCESS_FAULTS, UPGRADE } from "../../cluster/common/process-faults.ts";
import {
  type FaultTable,
  NOTHING_TO_HEAL,
  type PartitionedLinks,
} from "../../cluster/fault-table.ts";
import { type ClientFaultTarget, clientFaultHandlers } from "../../cluster/proxy/client-faults.ts";
import { HarnessError, messageOf } from "../../core/errors.ts";
import type { FaultName } from "../../core/faults/faults.ts";
import { waitUntil } from "../common/process-state.ts";
import type { Probed } from "../network/link-probes.ts";
import { TRAFFIC_FAULTS, type TrafficNeed } from "../network/traffic-faults.ts";
import type { SkewableClock } from "./clock/faulty-clock.ts";
import type { DockerNode } from "./docker-node.ts";
import { EXIT_REPORT_DELAY_MS, type NodeLimits } from "./limits/node-limits.ts";
import type { Ended } from "./node-container.ts";
import type { Pod } from "./pod.ts";
import type { NodeDisk, StorageCapabilities } from "./storage/node-disk.ts";
import type { Healed, ServerDisk } from "./syscalls/server-disk.ts";

/** How long it may take until a node that a crash point has stopped is known to be down. */
const KILL_MS = 3_000;
const SIGKILL_STATUS = 137;

/** A node together with its fault controls. */
export interface DockerMember
  extends Probed,
    ByzantineTarget,
    ClientFaultTarget,
    Pick<Pod, "client"> {
  readonly node: DockerNode;
  readonly limits: NodeLimits;
  readonly disk: NodeDisk;
  readonly serverDisk: ServerDisk;
  /** False for a role without a data folder, which does not mount its disk. */
  readonly usesDisk: boolean;
  /** Null if the image has no libfaketime. */
  readonly clock: SkewableClock | null;
  /** Faults that are active, or whose injection was attempted. */
  readonly injected: Set<"clock" | "disk-full">;
  isUpgraded: boolean;
  restart(): Promise<Verification>;
}

export type DockerNeed =
  | TrafficNeed
  | keyof StorageCapabilities
  | "clientProxy"
  | "clock"
  | "cpu"
  | "dataFolder"
  | "freezer"
  | "memory"
  | "server"
  | "strace";

export const DOCKER_FAULTS: FaultTable<DockerMember, PartitionedLinks, DockerNeed> = {
  ...TRAFFIC_FAULTS,
  ...PROCESS_FAULTS,
  ...clientFaultHandlers("clientProxy"),
  // Without cgroups, a daemon can neither list the processes of a container nor stop them all.
  pause: { ...PROCESS_FAULTS.pause, needs: ["freezer"] },
  freeze: {
    needs: ["freezer"],
    inject: ({ node }) => node.freeze(),
    heal: ({ node }) => node.thaw(),
  },
  cpu: {
    needs: ["cpu"],
    inject: ({ limits }, limit) => limits.set(limit),
    heal: ({ limits }) => limits.remove("cpu"),
  },
  memory: {
    needs: ["memory"],
    inject: ({ limits }, limit) => limits.set(limit),
    async heal({ limits, node }) {
      const healed = await limits.remove("memory");
      await untilExitIsReported(node);
      return restartIfCrashed(node, "memory", healed);
    },
  },
  clock: {
    needs: ["clock"],
    async inject({ clock, injected }, skew) {
      if (!clock) throw new HarnessError("Cannot skew clocks: the image has no libfaketime.");
      // A skew is relative to the clock's current value, so reset the previous one to replace it.
      if (injected.has("clock")) await clock.reset();
      injected.add("clock");
      return clock.skew(skew);
    },
    async heal({ clock, injected, node }) {
      const reset = clock?.reset() ?? Promise.resolve(NOTHING_TO_HEAL);
      const healed = await reset.catch(unverified);
      injected.delete("clock");
      // Another fault may be killing the node right now, and Docker reports the exit later.
      if (!healed.holds) await waitUntil(KILL_MS, () => node.state !== "running");
      // A node that is not running cannot report its time, but will have the correct time when it runs again.
      return node.state === "running" ? reset : { ...healed, holds: true };
    },
  },
  "power-loss": {
    needs: ["dataFolder", "powerLoss"],
    inject: onDisk(({ node }) => node.losePower()),
  },
  corruption: {
    needs: ["dataFolder", "corruption"],
    inject: onDisk(({ node }, { corruption }) => node.corrupt(corruption)),
  },
  "disk-full": {
    needs: ["dataFolder", "diskFull"],
    inject: onDisk(({ disk, injected }) => {
      injected.add("disk-full");
      return disk.fill();
    }),
    async heal({ disk, injected, node }) {
      const healed = await disk.free();
      await untilExitIsReported(node);
      injected.delete("disk-full");
      return restartIfCrashed(node, "disk-full", healed);
    },
  },
  "crash-point": {
    needs: ["server", "dataFolder", "strace", "powerLoss"],
    inject: onDisk(({ serverDisk }, crash) => serverDisk.crashAt(crash)),
  },
  "disk-error": {
    needs: ["server", "dataFolder", "strace"],
    inject: onDisk(({ serverDisk }, fault) => serverDisk.inject(fault)),
    heal: async ({ node, serverDisk }) =>
      restartIfCrashed(node, "disk-error", await serverDisk.heal("disk-error")),
  },
  "disk-slow": {
    needs: ["server", "dataFolder", "strace"],
    inject: onDisk(({ serverDisk }, fault) => serverDisk.inject(fault)),
    heal: ({ serverDisk }) => serverDisk.heal("disk-slow"),
  },
  "stale-chunk": {
    needs: ["server", "dataFolder", "corruption"],
    inject: onDisk(({ serverDisk }, { seed }) => serverDisk.restoreStaleChunk(seed)),
  },
  upgrade: UPGRADE,
  byzantine: BYZANTINE,
};

/** The active fault that caused an exit, if there is evidence for one. */
export function causeOf(
  { injected, limits, serverDisk }: DockerMember,
  { exitCode, oomKilled }: Ended,
  lastOutput: string,
  isServer = false,
): FaultName | null {
  // Docker omits its OOM flag if it learns of the exit before the kernel's OOM event.
  if ((oomKilled || exitCode === SIGKILL_STATUS) && limits.wasMemoryLimited) return "memory";
  if (serverDisk.hasFailedCalls) return "disk-error";
  // A server's last lines are often a stack trace, and a write to a mapped file fails with SIGBUS instead of ENOSPC.
  const mayLackSpace = isServer || /ENOSPC|no space left/i.test(lastOutput);
  return mayLackSpace && injected.has("disk-full") ? "disk-full" : null;
}

/** Some roles of a system may have a data folder while others have none. */
function onDisk<Fault, Result>(inject: (member: DockerMember, fault: Fault) => Result) {
  return (member: DockerMember, fault: Fault): Result | Verification => {
    if (member.usesDisk) return inject(member, fault);
    const unsupported = `${member.id} has no data folder`;
    return { holds: false, evidence: { dataFolder: null }, unsupported };
  };
}

/** A node that crashed just before the heal must be restarted too. */
async function untilExitIsReported(node: DockerNode): Promise<void> {
  await waitUntil(EXIT_REPORT_DELAY_MS, () => node.state === "down");
}

function unverified(thrown: unknown): Verification {
  return { holds: false, evidence: { error: messageOf(thrown) } };
}

/** A failed start replaces a node's `endedBy`, but the fault is not healed until the node is back. */
const failedRestarts = new WeakMap<DockerNode, FaultName>();

export async function restartIfCrashed(
  node: DockerNode,
  fault: FaultName,
  { wasKilled, ...healed }: Healed,
): Promise<Verification> {
  const isRetry = failedRestarts.get(node) === fault && failedRestarts.delete(node);
  if (node.state !== "down" || (node.endedBy !== fault && !wasKilled && !isRetry)) return healed;
  failedRestarts.set(node, fault);
  const restart = await node.restart();
  if (restart.holds) failedRestarts.delete(node);
  const evidence = { lifted: healed.evidence, restart: restart.evidence };
  return { holds: healed.holds && restart.holds, evidence };
}
