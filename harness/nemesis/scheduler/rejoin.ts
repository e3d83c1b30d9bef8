import type { Cluster } from "../../cluster/cluster.ts";
import type { Fault } from "../fault.ts";
import type { Nemesis } from "../package.ts";
import { isTriggered } from "../triggers/triggers.ts";

/** Below the timeout of a nemesis operation. After this long, the fault is injected anyway. */
const READY_TIMEOUT_MS = 20_000;

/**
 * For servers whose nodes rejoin slowly. Such a node may stop serving because of a fault while its process keeps
 * running, so the next fault waits until all nodes pass their readiness probe again.
 */
export class RejoinGate {
  readonly #cluster: Cluster;
  readonly #active = new Set<string>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  guard({ isAdminOperation, name, start }: Fault<string>, nemesis: Nemesis): Nemesis {
    if (isAdminOperation) return nemesis;
    return {
      invoke: async (f, value) => {
        // During another fault, nodes are not expected to be ready. A trigger has already chosen the moment.
        if (f === start && this.#active.size === 0 && !isTriggered(value)) await this.#untilReady();
        this.#active.add(name);
        const record = await nemesis.invoke(f, value);
        if (record.outcome === "healed" || record.outcome === "skipped") this.#active.delete(name);
        return record;
      },
    };
  }

  /** A server's adapter responds to `init` once the readiness probe passes. */
  async #untilReady(): Promise<void> {
    const { nodes, processes } = this.#cluster;
    const session = this.#cluster.openSession();
    const running = nodes.filter((node) => processes.state(node) === "running");
    await Promise.allSettled(
      running.map((node) => session.call(node, { type: "init" }, READY_TIMEOUT_MS)),
    );
    session.close();
  }
}
