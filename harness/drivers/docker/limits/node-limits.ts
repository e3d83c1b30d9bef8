import type Dockerode from "dockerode";
import type { Verification } from "../../../cluster/cluster.ts";
import { NOT_RUNNING } from "../../../cluster/common/process-faults.ts";
import type { InjectionOf } from "../../../core/faults/fault-types.ts";
import { waitUntil } from "../../common/process-state.ts";
import { SerialQueue } from "../../common/serial-queue.ts";
import type { DockerNode } from "../docker-node.ts";
import { type Limits, limitsOf } from "./limits.ts";

/** Docker reports exits with a delay. */
export const EXIT_REPORT_DELAY_MS = 750;

type Limit = InjectionOf<"cpu" | "memory">;

/** The CPU and memory limits of a node, across its containers. */
export class NodeLimits {
  readonly #docker: Dockerode;
  readonly #node: DockerNode;
  readonly #active = new Map<Limit["kind"], Limit>();
  /** When the kernel refuses an update, Docker restores all limits, which would undo a concurrent update. */
  readonly #updates = new SerialQueue();
  /** Whether memory was limited since the last start. Docker can report an OOM kill after the limit was removed. */
  wasMemoryLimited = false;

  constructor(docker: Dockerode, node: DockerNode) {
    this.#docker = docker;
    this.#node = node;
  }

  async set(limit: Limit): Promise<Verification> {
    this.#active.set(limit.kind, limit);
    const verification = await this.#update((limits) => {
      if (limit.kind === "cpu") return limits.limitCpu(limit.percent);
      this.wasMemoryLimited = true;
      return limits.limitMemory(limit.megabytes);
    });
    return verification ?? NOT_RUNNING;
  }

  /** A node that is down has no container, and its next container starts without limits. */
  async remove(kind: Limit["kind"]): Promise<Verification> {
    const verification = await this.#update((limits) =>
      kind === "cpu" ? limits.removeCpuLimit() : limits.removeMemoryLimit(),
    );
    this.#active.delete(kind);
    return verification ?? { holds: true, evidence: { state: "down" } };
  }

  /** Applies the limits to the node's new container once it is ready, so that they do not affect startup. */
  async onReady(): Promise<void> {
    this.wasMemoryLimited = false;
    for (const limit of this.#active.values()) await this.set(limit);
  }

  /** Resolves to null if the node is down, or exits during the update. */
  #update(change: (limits: Limits) => Promise<Verification>): Promise<Verification | null> {
    return this.#updates.take(async () => {
      const { container } = this.#node;
      if (!container) return null;
      try {
        return await change(limitsOf(this.#docker, container.container));
      } catch (thrown) {
        if (await waitUntil(EXIT_REPORT_DELAY_MS, () => this.#node.container !== container))
          return null;
        throw thrown;
      }
    });
  }
}
