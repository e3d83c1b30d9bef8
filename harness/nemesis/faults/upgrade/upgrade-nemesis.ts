import type { Cluster, Verification } from "../../../cluster/cluster.ts";
import { HarnessError } from "../../../core/errors.ts";
import type { FaultRecord } from "../../../core/faults/faults.ts";
import type { NodeId } from "../../../core/ids.ts";
import { random } from "../../../core/random.ts";
import type { Json } from "../../../core/values/json.ts";
import { attempt, parseTargetSpec, type TargetSpecFormat } from "../../attempt.ts";
import { EXPLICIT, type ExplicitNodes, explicitNodesSchema } from "../../explicit-values.ts";
import type { NemesisContext } from "../../fault.ts";
import type { NodeHolds } from "../../node-holds.ts";
import type { Nemesis } from "../../package.ts";

export const START_UPGRADE = "upgrade";
/** The stop operation has nothing to undo: upgraded nodes keep the new version. */
export const STOP_UPGRADE = "stop-upgrade";

const SPEC_FORMAT: TargetSpecFormat<"next", ExplicitNodes> = {
  targets: ["next"],
  explicit: explicitNodesSchema,
  example: '{"nodes":["n1"]}',
};

/** A rolling upgrade. Each start operation upgrades one more node, in random order, until all are upgraded. */
export class UpgradeNemesis implements Nemesis {
  readonly #cluster: Cluster;
  readonly #holds: NodeHolds;
  readonly #order: readonly NodeId[];
  readonly #upgraded = new Set<NodeId>();

  constructor({ cluster, holds, seed }: NemesisContext) {
    this.#cluster = cluster;
    this.#holds = holds;
    this.#order = random(seed, "upgrade").shuffle(cluster.nodes);
  }

  async invoke(f: string, value: Json): Promise<FaultRecord> {
    if (f === START_UPGRADE) {
      const spec = parseTargetSpec(f, value, SPEC_FORMAT);
      const [node] = spec.kind === "explicit" ? spec.explicit.nodes : this.#waiting();
      return this.#upgrade(spec.kind === "explicit" ? EXPLICIT : spec.target, node);
    }
    if (f !== STOP_UPGRADE) throw new HarnessError(`The upgrade nemesis has no operation '${f}'`);
    const facts = { fault: "upgrade", phase: "stop", outcome: "healed", target: "none" } as const;
    return { ...facts, nodes: [], description: "nothing to undo", evidence: null };
  }

  /** Nodes that still need the upgrade, are running, and are not held by another fault. */
  #waiting(): readonly NodeId[] {
    return this.#order.filter(
      (node) =>
        !this.#upgraded.has(node) &&
        this.#cluster.processes.state(node) === "running" &&
        this.#holds.mayTake(node, "upgrade", []),
    );
  }

  async #upgrade(target: string, node: NodeId | undefined): Promise<FaultRecord> {
    const facts = { fault: "upgrade", phase: "start", target } as const;
    const { upgrade } = this.#cluster.processes;
    if (node === undefined || upgrade === undefined) {
      const isDone = this.#upgraded.size === this.#order.length;
      const description = isDone ? "all nodes are upgraded" : "no node could be upgraded now";
      return { ...facts, outcome: "skipped", nodes: [], description, evidence: null };
    }
    this.#holds.beginRecovery(node, "upgrade");
    const { evidence, holds }: Verification = await attempt(() => upgrade(node));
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
