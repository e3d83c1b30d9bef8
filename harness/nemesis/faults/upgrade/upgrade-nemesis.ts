import { type ExplicitNodes, NODES_FORMAT } from "../../../core/faults/explicit-values.ts";
import type { FaultRecord } from "../../../core/faults/faults.ts";
import type { NodeId } from "../../../core/ids.ts";
import { random } from "../../../core/random.ts";
import { attempt, type TargetSpec } from "../../attempt.ts";
import type { NemesisContext } from "../../fault.ts";
import { FaultNemesis } from "../../fault-nemesis.ts";
import type { NodeHolds } from "../../node-holds.ts";

/** The stop operation has nothing to undo: upgraded nodes keep the new version. */
export const UPGRADE_OPERATIONS = {
  name: "upgrade",
  start: "upgrade",
  stop: "stop-upgrade",
} as const;

/** A rolling upgrade. Each start operation upgrades one more node, in random order, until all are upgraded. */
export class UpgradeNemesis extends FaultNemesis<"next", ExplicitNodes> {
  readonly #holds: NodeHolds;
  readonly #order: readonly NodeId[];
  readonly #upgraded = new Set<NodeId>();

  constructor({ cluster, holds, seed }: NemesisContext) {
    super({ ...UPGRADE_OPERATIONS, ...NODES_FORMAT, targets: ["next"] }, cluster, seed);
    this.#holds = holds;
    this.#order = random(seed, "upgrade").shuffle(cluster.nodes);
  }

  /** Nodes that still need the upgrade, are running, and are not held by another fault. */
  #waiting(): readonly NodeId[] {
    return this.#order.filter(
      (node) =>
        !this.#upgraded.has(node) &&
        this.cluster.processes.state(node) === "running" &&
        this.#holds.mayTake(node, "upgrade", []),
    );
  }

  protected async start(spec: TargetSpec<"next", ExplicitNodes>): Promise<FaultRecord> {
    const { target } = spec;
    const [node] = spec.kind === "explicit" ? spec.explicit.nodes : this.#waiting();
    const facts = { fault: "upgrade", phase: "start", target } as const;
    if (node === undefined) {
      const isDone = this.#upgraded.size === this.#order.length;
      const description = isDone ? "all nodes are upgraded" : "no node could be upgraded now";
      return this.skipped(target, description);
    }
    this.#holds.beginRecovery(node, "upgrade");
    const { evidence, holds } = await attempt(() =>
      this.cluster.nodeFaults.inject(node, { kind: "upgrade" }),
    );
    this.#holds.release(node, "upgrade");
    if (holds) this.#upgraded.add(node);
    return {
      ...facts,
      outcome: holds ? "installed" : "failed",
      nodes: [node],
      description: holds ? `upgraded ${node}` : `not verified as upgraded: ${node}`,
      evidence,
      effect: { nodes: [node] },
    };
  }
}
