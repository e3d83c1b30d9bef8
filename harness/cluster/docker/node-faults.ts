import type Dockerode from "dockerode";
import { assertNever } from "../../core/assert.ts";
import { HarnessError } from "../../core/errors.ts";
import type { NodeFault } from "../../core/faults/fault-types.ts";
import type { FaultName } from "../../core/faults/faults.ts";
import type { Verification } from "../cluster.ts";
import { waitUntil } from "../common/process-state.ts";
import { SerialQueue } from "../common/serial-queue.ts";
import type { TrafficNodeFaults } from "../network/traffic-faults.ts";
import type { SkewableClock } from "./clock/faulty-clock.ts";
import type { DockerNode } from "./docker-node.ts";
import { type Limits, limitsOf } from "./limits/limits.ts";
import type { Ended } from "./node-container.ts";
import type { NodeDisk } from "./storage/node-disk.ts";
import type { ServerDisk } from "./syscalls/server-disk.ts";

export interface NodeFaultsOptions {
  readonly docker: Dockerode;
  readonly node: DockerNode;
  readonly traffic: TrafficNodeFaults;
  readonly disk: NodeDisk;
  /** Null if the image has no libfaketime. */
  readonly clock: SkewableClock | null;
  /** Null for a built-in program. */
  readonly serverDisk: ServerDisk | null;
}

type Kind = NodeFault["kind"];
type Of<K extends Kind> = Extract<NodeFault, { kind: K }>;

/** The cluster handles the Byzantine fault itself, so it should never reach this class. */
function noByzantineProgram(): HarnessError {
  return new HarnessError("These nodes have no Byzantine implementation.");
}

/** Docker reports exits with a delay, and a node that crashed just before healing must be restarted too. */
const EXIT_REPORT_DELAY_MS = 750;
const OUT_OF_SPACE = /ENOSPC|no space left/i;
const NODE_IS_DOWN: Verification = { holds: false, evidence: { state: "down" } };

/** The active faults of one node. */
export class NodeNodeFaults {
  readonly #options: NodeFaultsOptions;
  /** Faults that are active or whose injection was attempted. */
  readonly #injected = new Map<Kind, NodeFault>();
  /** Whether memory was limited since the last start. Docker can report an OOM kill after the limit was lifted. */
  #memoryWasLimited = false;
  /** When the kernel refuses an update, Docker restores all limits, which would undo a concurrent update. */
  readonly #updates = new SerialQueue();

  constructor(options: NodeFaultsOptions) {
    this.#options = options;
  }

  /** @throws HarnessError for a built-in program. */
  get serverDisk(): ServerDisk {
    const { serverDisk } = this.#options;
    if (serverDisk) return serverDisk;
    throw new HarnessError("This disk fault is only for servers.");
  }

  /** @throws HarnessError if an agent or the Docker daemon fails. */
  async inject(nodeFault: NodeFault): Promise<Verification> {
    const isReplaced = this.#injected.has(nodeFault.kind);
    this.#injected.set(nodeFault.kind, nodeFault);
    switch (nodeFault.kind) {
      case "packet":
      case "bandwidth":
      case "reset":
        return this.#options.traffic.inject(nodeFault);
      case "cpu":
      case "memory":
        return this.#limit(nodeFault);
      case "clock":
        // A skew is relative to the clock's current value, so reset the previous one to replace it.
        if (isReplaced) await this.#clock().reset();
        return this.#clock().skew(nodeFault);
      case "disk-full":
        return this.#options.disk.fill();
      case "disk-error":
      case "disk-slow":
        return this.serverDisk.inject(nodeFault);
      case "byzantine":
        throw noByzantineProgram();
      default:
        return assertNever(nodeFault);
    }
  }

  /** @throws HarnessError if an agent or the Docker daemon fails. */
  async heal(kind: Kind): Promise<Verification> {
    const proof = await this.#healNow(kind);
    const { node } = this.#options;
    if (kind === "disk-full" || kind === "memory")
      await waitUntil(EXIT_REPORT_DELAY_MS, () => node.state === "down");
    this.#injected.delete(kind);
    if (node.state !== "down" || node.endedBy !== kind) return proof;
    const restart = await node.restart();
    const evidence = { healed: proof.evidence, restart: restart.evidence };
    return { holds: proof.holds && restart.holds, evidence };
  }

  /** Reapplies the limits to the node's new container once it is ready, so that they do not affect startup. */
  async onReady(): Promise<void> {
    this.#memoryWasLimited = false;
    for (const kind of ["cpu", "memory"] as const) {
      const limit = this.#injected.get(kind);
      if (limit?.kind === kind) await this.#limit(limit);
    }
    await this.#options.clock?.onReady?.();
    await this.#options.serverDisk?.onReady();
  }

  /** The active fault that caused the exit, if there is evidence for one. */
  causeOf({ oomKilled }: Ended, lastOutput: string): FaultName | null {
    if (oomKilled && this.#memoryWasLimited) return "memory";
    if (this.#options.serverDisk?.hasFailedCalls) return "disk-error";
    return OUT_OF_SPACE.test(lastOutput) && this.#injected.has("disk-full") ? "disk-full" : null;
  }

  #healNow(kind: Kind): Promise<Verification> {
    switch (kind) {
      case "packet":
      case "bandwidth":
      case "reset":
        return this.#options.traffic.heal(kind);
      case "cpu":
        return this.#unlimited((limits) => limits.removeCpuLimit());
      case "memory":
        return this.#unlimited((limits) => limits.removeMemoryLimit());
      case "clock":
        return this.#resetClock();
      case "disk-full":
        return this.#options.disk.free();
      case "disk-error":
      case "disk-slow":
        return this.serverDisk.heal(kind);
      case "byzantine":
        throw noByzantineProgram();
      default:
        return assertNever(kind);
    }
  }

  async #limit(nodeFault: Of<"cpu"> | Of<"memory">): Promise<Verification> {
    const verification = await this.#update((limits) => {
      if (nodeFault.kind === "cpu") return limits.limitCpu(nodeFault.percent);
      this.#memoryWasLimited = true;
      return limits.limitMemory(nodeFault.megabytes);
    });
    return verification ?? NODE_IS_DOWN;
  }

  /** A node that is down has no container, and its next container starts without limits. */
  async #unlimited(heal: (limits: Limits) => Promise<Verification>): Promise<Verification> {
    return (await this.#update(heal)) ?? { holds: true, evidence: { state: "down" } };
  }

  /** Resolves to null if the node is down, or exits during the update. */
  #update(change: (limits: Limits) => Promise<Verification>): Promise<Verification | null> {
    const { docker, node } = this.#options;
    return this.#updates.take(async () => {
      const { container } = node;
      if (!container) return null;
      try {
        return await change(limitsOf(docker, container.container));
      } catch (thrown) {
        if (await waitUntil(EXIT_REPORT_DELAY_MS, () => node.container !== container)) return null;
        throw thrown;
      }
    });
  }

  #clock(): SkewableClock {
    const { clock } = this.#options;
    if (clock) return clock;
    throw new HarnessError("Cannot skew clocks: the image has no libfaketime.", {
      hint: "Run `faultline doctor --fix` to rebuild the images.",
    });
  }

  /** A node that is not running cannot report its time, but will have the correct time when it runs again. */
  async #resetClock(): Promise<Verification> {
    const { clock, node } = this.#options;
    if (!clock) return { holds: true, evidence: null };
    const proof = await clock.reset();
    return node.state === "running" ? proof : { ...proof, holds: true };
  }
}
