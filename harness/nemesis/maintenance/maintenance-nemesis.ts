import type { Cluster } from "../../cluster/cluster.ts";
import type { MaintenanceOperation } from "../../core/faults/administration.ts";
import { type ExplicitNodes, NODES_FORMAT } from "../../core/faults/explicit-values.ts";
import type { FaultRecord } from "../../core/faults/faults.ts";
import type { NodeId } from "../../core/ids.ts";
import { random, type Seed } from "../../core/random.ts";
import { type Administered, AdminRequests } from "../admin-requests.ts";
import type { TargetSpec } from "../attempt.ts";
import { FaultNemesis } from "../fault-nemesis.ts";
import { leadersFor } from "../targets.ts";

export const MAINTENANCE_TARGETS = ["one", "leader", "all"] as const;
type MaintenanceTarget = (typeof MAINTENANCE_TARGETS)[number] | "leaders";

/** Generous, because a maintenance operation can block the node while it runs. */
const TIMEOUT_MS = 5_000;

/** Runs a maintenance operation on the selected nodes concurrently. */
export class MaintenanceNemesis extends FaultNemesis<MaintenanceTarget, ExplicitNodes> {
  readonly #name: MaintenanceOperation;
  readonly #administered: Administered;
  readonly #requests: AdminRequests;

  constructor(
    operation: MaintenanceOperation,
    cluster: Cluster,
    seed: Seed,
    administered: Administered,
  ) {
    const targets = [...MAINTENANCE_TARGETS, "leaders"] as const;
    super({ ...operationsOf(operation), ...NODES_FORMAT, targets }, cluster, seed);
    this.#name = operation;
    this.#administered = administered;
    this.#requests = new AdminRequests(cluster);
  }

  async #pickNodes(target: MaintenanceTarget, start: number): Promise<readonly NodeId[]> {
    const { nodes, processes } = this.cluster;
    const running = nodes.filter((node) => processes.state(node) === "running");
    if (target === "all") return running;
    if (target === "leaders") return leadersFor(target, this.cluster);
    if (target === "leader") return (await leadersFor(target, this.cluster)).slice(0, 1);
    return running.length === 0 ? [] : [random(this.seed, this.#name, start).pick(running)];
  }

  protected async start(
    spec: TargetSpec<MaintenanceTarget, ExplicitNodes>,
    start: number,
  ): Promise<FaultRecord> {
    const nodes =
      spec.kind === "explicit" ? spec.explicit.nodes : await this.#pickNodes(spec.target, start);
    const request = this.#administered.administration.maintenance?.[this.#name];
    const responses = await Promise.all(
      request === undefined
        ? []
        : nodes.map(async (node) => ({
            node,
            ...(await this.#requests.ask(node, request, TIMEOUT_MS)),
          })),
    );
    const done = responses.flatMap(({ kind, node }) => (kind === "done" ? [node] : []));
    const others = responses.filter(({ kind }) => kind !== "done").map(({ text }) => text);
    const summary = done.length > 0 ? [`${this.#name} of ${done.join(" ")}`] : [];
    return {
      fault: this.#name,
      phase: "start",
      outcome: done.length > 0 ? "installed" : "skipped",
      target: spec.target,
      nodes: done,
      description: [...summary, ...others].join("; ") || "no node was available",
      evidence: Object.fromEntries(responses.map(({ kind, node, text }) => [node, { kind, text }])),
      ...(nodes.length > 0 && { effect: { nodes: [...nodes] } }),
    };
  }
}

/** The stop operation has nothing to undo, but every start operation needs one. */
export function operationsOf(name: MaintenanceOperation) {
  return { name, start: name, stop: `stop-${name}` };
}
