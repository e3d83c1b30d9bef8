import type { Clog, Cluster } from "../../../cluster/cluster.ts";
import {
  type EXPLICIT,
  type ExplicitClogs,
  explicitClogsSchema,
} from "../../../core/faults/explicit-values.ts";
import type { FaultRecord } from "../../../core/faults/faults.ts";
import { random, type Seed } from "../../../core/random.ts";
import { attempt, type TargetSpec } from "../../attempt.ts";
import { FaultNemesis } from "../../fault-nemesis.ts";
import { findLeaders, NO_LEADER } from "../../targets.ts";
import { CLOG_TARGETS, type ClogTarget, randomClogs } from "./random-clogs.ts";

export const CLOG_OPERATIONS = { name: "clog", start: "start-clog", stop: "stop-clog" } as const;

const FORMAT = {
  ...CLOG_OPERATIONS,
  targets: [...CLOG_TARGETS, "all"] as const,
  explicit: explicitClogsSchema,
  example: '{"clogs":[{"from":"n1","to":"n2","forMs":200}]}',
};

/**
 * Clogs directed links: messages are held, then delivered late and in order. While the fault is active, each link clogs
 * and reopens on its own timer. The stop operation reopens any that remain.
 */
export class ClogNemesis extends FaultNemesis<ClogTarget, ExplicitClogs> {
  #target: ClogTarget | typeof EXPLICIT | "none" = "none";

  constructor(cluster: Cluster, seed: Seed) {
    super(FORMAT, cluster, seed);
  }

  protected async start(
    spec: TargetSpec<ClogTarget, ExplicitClogs>,
    start: number,
  ): Promise<FaultRecord> {
    const { nodes } = this.cluster;
    const { target } = spec;
    const leaders = spec.target === "leader" ? await findLeaders(this.cluster, spec.among) : [];
    const clogs =
      spec.kind === "explicit"
        ? spec.explicit.clogs.filter(({ from, to }) => nodes.includes(from) && nodes.includes(to))
        : randomClogs(spec.target, nodes, leaders, random(this.seed, "clog", start), spec.among);
    if (clogs.length === 0)
      return this.skipped(target, target === "leader" ? NO_LEADER : "no link to clog");
    this.#target = target;
    const { holds, evidence } = await attempt(async () => this.cluster.network.clog(clogs));
    const description = clogs.map(clogText).join(", ");
    return {
      fault: "clog",
      phase: "start",
      target,
      outcome: holds ? "installed" : "failed",
      nodes: this.cluster.nodes.filter((node) => clogs.some(({ to }) => to === node)),
      description: holds ? description : `not verified: ${description}`,
      evidence,
      effect: { clogs: clogs.map((clog) => ({ ...clog })) },
    };
  }

  protected override async stop(): Promise<FaultRecord> {
    const { holds, evidence } = await attempt(async () => this.cluster.network.clog([]));
    const target = this.#target;
    if (holds) this.#target = "none";
    return {
      fault: "clog",
      phase: "stop",
      outcome: holds ? "healed" : "failed",
      target,
      nodes: [],
      evidence,
      description: holds ? "all links reopened" : "not verified: all links reopened",
    };
  }
}

/** `n1>n2 for 200 ms after 50 ms`. */
function clogText({ from, to, afterMs = 0, forMs }: Clog): string {
  const after = afterMs === 0 ? "" : ` after ${afterMs} ms`;
  return `${from}>${to}${forMs === undefined ? "" : ` for ${forMs} ms`}${after}`;
}
