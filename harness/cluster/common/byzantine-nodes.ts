import type { NodeId } from "../../core/ids.ts";
import type { Clock } from "../../core/time/clock.ts";
import { sleep } from "../../core/time/waiting.ts";
import type { Cluster, Verification } from "../cluster.ts";
import type { FaultHandler } from "../fault-table.ts";

export interface ByzantineTarget {
  readonly id: NodeId;
  readonly byzantine: ByzantineNodes;
}

export const BYZANTINE: FaultHandler<ByzantineTarget, unknown> = {
  inject: ({ byzantine, id }) => byzantine.inject(id),
  heal: ({ byzantine, id }) => byzantine.heal(id),
};

/** How long to wait for Byzantine behavior. The node constantly has opportunities, so this can be short. */
const VERIFY_TIMEOUT_MS = 3_000;
const POLL_MS = 50;

/** Tracks which nodes are Byzantine. The driver checks this to choose the program when it starts a node. */
export class ByzantineNodes {
  readonly #cluster: Pick<Cluster, "inspect" | "processes">;
  readonly #clock: Clock;
  readonly #nodes = new Set<NodeId>();

  constructor(cluster: Pick<Cluster, "inspect" | "processes">, clock: Clock) {
    this.#cluster = cluster;
    this.#clock = clock;
  }

  has(node: NodeId): boolean {
    return this.#nodes.has(node);
  }

  /** Verified by the number of false messages that the Byzantine program reports having sent. */
  async inject(node: NodeId): Promise<Verification> {
    this.#nodes.add(node);
    const start = await this.#killAndRestart(node);
    if (!start.holds) return start;
    let lies = await this.#liesOf(node);
    for (let waitedMs = 0; lies === 0 && waitedMs < VERIFY_TIMEOUT_MS; waitedMs += POLL_MS) {
      await sleep(this.#clock, POLL_MS);
      lies = await this.#liesOf(node);
    }
    return { holds: lies > 0, evidence: { lies, start: start.evidence } };
  }

  /** Restarts the node with the correct program, on whatever data the Byzantine program left. */
  async heal(node: NodeId): Promise<Verification> {
    if (!this.#nodes.has(node)) return { holds: true, evidence: null };
    const lies = await this.#liesOf(node);
    this.#nodes.delete(node);
    if (this.#cluster.processes.state(node) === "down")
      return { holds: true, evidence: { state: "down" } };
    const { evidence, holds } = await this.#killAndRestart(node);
    return { holds, evidence: { lies, start: evidence } };
  }

  async #killAndRestart(node: NodeId): Promise<Verification> {
    const { processes } = this.#cluster;
    const end = await processes.kill(node);
    return end.holds ? processes.restart(node) : end;
  }

  async #liesOf(node: NodeId): Promise<number> {
    const view = await this.#cluster.inspect(node);
    return typeof view?.lies === "number" ? view.lies : 0;
  }
}
