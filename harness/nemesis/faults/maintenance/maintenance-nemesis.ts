import type { Cluster } from "../../../cluster/cluster.ts";
import type { MaintenanceFault, OfferedOperation } from "../../../core/faults/administration.ts";
import { type ExplicitNodes, NODES_FORMAT } from "../../../core/faults/explicit-values.ts";
import type { FaultRecord } from "../../../core/faults/faults.ts";
import type { NodeId } from "../../../core/ids.ts";
import { random, type Seed } from "../../../core/random.ts";
import { type Administered, AdminRequests } from "../../admin-requests.ts";
import type { TargetSpec } from "../../attempt.ts";
import { FaultNemesis } from "../../fault-nemesis.ts";
import { findLeaders, needsLeader } from "../../targets.ts";

export const MAINTENANCE_TARGETS = ["one", "leader", "all"] as const;
type MaintenanceTarget = (typeof MAINTENANCE_TARGETS)[number] | "leaders";
type Spec = TargetSpec<MaintenanceTarget, ExplicitNodes>;

/** Generous, because a maintenance operation can block the node while it runs. */
const TIMEOUT_MS = { compaction: 5_000, defragmentation: 5_000, maintenance: 20_000 };

/** Runs a maintenance operation on the selected nodes concurrently. */
export class MaintenanceNemesis extends FaultNemesis<MaintenanceTarget, ExplicitNodes> {
  readonly #name: MaintenanceFault;
  readonly #administered: Administered;
  readonly #requests: AdminRequests;

  constructor(name: MaintenanceFault, cluster: Cluster, seed: Seed, administered: Administered) {
    const targets = [...MAINTENANCE_TARGETS, "leaders"] as const;
    super({ ...operationsOf(name), ...NODES_FORMAT, targets }, cluster, seed);
    this.#name = name;
    this.#administered = administered;
    this.#requests = new AdminRequests(cluster);
  }

  async #pickNodes(
    { nodes, on }: OfferedOperation,
    { among = [], target }: Spec & { readonly kind: "target" },
    start: number,
  ): Promise<readonly NodeId[]> {
    const candidates =
      on === "leader" || needsLeader(target)
        ? await findLeaders(this.cluster, nodes)
        : nodes.filter((node) => this.cluster.processes.state(node) === "running");
    const takesAll = !on && (target === "all" || target === "leaders");
    if (takesAll || candidates.length === 0) return candidates;
    const preferred = candidates.find(
      (node) => this.#name === "maintenance" && among.includes(node),
    );
    return [preferred ?? random(this.seed, this.#name, start).pick(candidates)];
  }

  protected async start(spec: Spec, start: number): Promise<FaultRecord> {
    const { options } = spec.kind === "explicit" ? spec.explicit : spec;
    const name = options?.operation ?? this.#name;
    const named = this.#name === "maintenance" && { operation: name };
    const operation = this.#administered.operations?.find((it) => it.name === name);
    if (operation === undefined)
      return { ...this.skipped(spec.target, `the system has no operation '${name}'`), ...named };
    const nodes =
      spec.kind === "explicit" && operation.on !== "leader"
        ? spec.explicit.nodes.filter((node) => operation.nodes.includes(node))
        : await this.#pickNodes(operation, asTarget(spec), start);
    const responses = await Promise.all(
      nodes.map(async (node) => ({
        node,
        ...(await this.#requests.ask(node, operation.request, TIMEOUT_MS[this.#name])),
      })),
    );
    const done = responses.flatMap(({ kind, node }) => (kind === "done" ? [node] : []));
    const others = responses.filter(({ kind }) => kind !== "done").map(({ text }) => text);
    const details = [...new Set(responses.flatMap(({ detail }) => detail || []))].join(", ");
    const summary = `${name} ${named ? "on" : "of"} ${done.join(" ")}${details && ` (${details})`}`;
    return {
      fault: this.#name,
      ...named,
      phase: "start",
      outcome: done.length > 0 ? "installed" : "skipped",
      target: spec.target,
      nodes: done,
      description:
        done.length > 0
          ? [summary, ...others].join("; ")
          : `${name} did not complete: ${others.join("; ") || "no node was available"}`,
      evidence: Object.fromEntries(responses.map(({ kind, node, text }) => [node, { kind, text }])),
      ...(nodes.length > 0 && { effect: { nodes: [...nodes], ...(named && { options: named }) } }),
    };
  }
}

/** In a replay on real nodes, another node may be the leader. */
function asTarget(spec: Spec): Spec & { readonly kind: "target" } {
  return spec.kind === "target"
    ? spec
    : { kind: "target", target: "leader", among: spec.explicit.nodes };
}

/** The stop operation has nothing to undo, but every start operation needs one. */
export function operationsOf(name: MaintenanceFault) {
  return { name, start: name, stop: `stop-${name}` };
}
