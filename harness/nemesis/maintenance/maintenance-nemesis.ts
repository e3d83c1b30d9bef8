import type { Cluster } from "../../cluster/cluster.ts";
import { HarnessError } from "../../core/errors.ts";
import type { MaintenanceOperation } from "../../core/faults/administration.ts";
import type { FaultRecord } from "../../core/faults/faults.ts";
import type { NodeId } from "../../core/ids.ts";
import { random, type Seed } from "../../core/random.ts";
import type { Json } from "../../core/values/json.ts";
import { type Administered, AdminRequests } from "../admin-requests.ts";
import { parseTargetSpec, type TargetSpecFormat } from "../attempt.ts";
import { EXPLICIT, explicitNodesSchema } from "../explicit-values.ts";
import type { Nemesis } from "../package.ts";
import { leadersFor } from "../targets.ts";

export const MAINTENANCE_TARGETS = ["one", "leader", "all"] as const;
type MaintenanceTarget = (typeof MAINTENANCE_TARGETS)[number] | "leaders";

/** Generous, because a maintenance operation can block the node while it runs. */
const TIMEOUT_MS = 5_000;

const SPEC_FORMAT: TargetSpecFormat<MaintenanceTarget, { readonly nodes: readonly NodeId[] }> = {
  targets: [...MAINTENANCE_TARGETS, "leaders"],
  explicit: explicitNodesSchema,
  example: '{"nodes":["n1"]}',
};

/** Runs a maintenance operation on the selected nodes concurrently. */
export class MaintenanceNemesis implements Nemesis {
  readonly #name: MaintenanceOperation;
  readonly #cluster: Cluster;
  readonly #seed: Seed;
  readonly #administered: Administered;
  readonly #requests: AdminRequests;
  #starts = 0;

  constructor(
    operation: MaintenanceOperation,
    cluster: Cluster,
    seed: Seed,
    administered: Administered,
  ) {
    this.#name = operation;
    this.#cluster = cluster;
    this.#seed = seed;
    this.#administered = administered;
    this.#requests = new AdminRequests(cluster);
  }

  async invoke(f: string, value: Json): Promise<FaultRecord> {
    if (f === this.#name) {
      const spec = parseTargetSpec(f, value, SPEC_FORMAT);
      const start = this.#starts++;
      if (spec.kind === "explicit") return this.#request(EXPLICIT, spec.explicit.nodes);
      return this.#request(spec.target, await this.#pickNodes(spec.target, start));
    }
    if (f !== stopOf(this.#name))
      throw new HarnessError(`The ${this.#name} nemesis has no operation '${f}'`);
    const facts = { fault: this.#name, phase: "stop", outcome: "healed", target: "none" } as const;
    return { ...facts, nodes: [], description: "nothing to undo", evidence: null };
  }

  async #pickNodes(target: MaintenanceTarget, start: number): Promise<readonly NodeId[]> {
    const { nodes, processes } = this.#cluster;
    const running = nodes.filter((node) => processes.state(node) === "running");
    if (target === "all") return running;
    if (target === "leaders") return leadersFor(target, this.#cluster);
    if (target === "leader") return (await leadersFor(target, this.#cluster)).slice(0, 1);
    return running.length === 0 ? [] : [random(this.#seed, this.#name, start).pick(running)];
  }

  async #request(target: string, nodes: readonly NodeId[]): Promise<FaultRecord> {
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
      target,
      nodes: done,
      description: [...summary, ...others].join("; ") || "no node was available",
      evidence: Object.fromEntries(responses.map(({ kind, node, text }) => [node, { kind, text }])),
      ...(nodes.length > 0 && { effect: { nodes: [...nodes] } }),
    };
  }
}

/** The name of the stop operation. It has nothing to undo, but every start operation needs one. */
export function stopOf(operation: MaintenanceOperation): string {
  return `stop-${operation}`;
}
