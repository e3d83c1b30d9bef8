import type { Clog, Cluster } from "../../../cluster/cluster.ts";
import { HarnessError } from "../../../core/errors.ts";
import type { FaultRecord } from "../../../core/faults/faults.ts";
import type { NodeId } from "../../../core/ids.ts";
import { random, type Seed } from "../../../core/random.ts";
import type { Json } from "../../../core/values/json.ts";
import { attempt, parseTargetSpec, type TargetSpecFormat } from "../../attempt.ts";
import { EXPLICIT, type ExplicitClogs, explicitClogsSchema } from "../../explicit-values.ts";
import type { Nemesis } from "../../package.ts";
import { findLeaders } from "../../targets.ts";
import { CLOG_TARGETS, type ClogTarget, randomClogs } from "./random-clogs.ts";

export const START_CLOG = "start-clog";
export const STOP_CLOG = "stop-clog";

const SPEC_FORMAT: TargetSpecFormat<ClogTarget, ExplicitClogs> = {
  targets: [...CLOG_TARGETS, "all"],
  explicit: explicitClogsSchema,
  example: '{"clogs":[{"from":"n1","to":"n2","forMs":200}]}',
};

/**
 * Clogs directed links: messages are held, then delivered late and in order. While the fault is active, each link clogs
 * and reopens on its own timer. The stop operation reopens any that remain.
 */
export class ClogNemesis implements Nemesis {
  readonly #cluster: Cluster;
  readonly #seed: Seed;
  #starts = 0;
  #target: ClogTarget | typeof EXPLICIT | "none" = "none";

  constructor(cluster: Cluster, seed: Seed) {
    this.#cluster = cluster;
    this.#seed = seed;
  }

  async invoke(f: string, value: Json): Promise<FaultRecord> {
    if (f === STOP_CLOG) return this.#stop();
    if (f !== START_CLOG) throw new HarnessError(`The clog nemesis has no operation '${f}'`);
    const spec = parseTargetSpec(f, value, SPEC_FORMAT);
    const start = this.#starts++;
    if (spec.kind === "explicit") {
      const exists = (node: NodeId): boolean => this.#cluster.nodes.includes(node);
      const possible = spec.explicit.clogs.filter(({ from, to }) => exists(from) && exists(to));
      return this.#start(EXPLICIT, possible);
    }
    const leaders = spec.target === "leader" ? await findLeaders(this.#cluster, spec.among) : [];
    const stream = random(this.#seed, "clog", start);
    return this.#start(
      spec.target,
      randomClogs(spec.target, this.#cluster.nodes, leaders, stream, spec.among),
    );
  }

  async #start(target: ClogTarget | typeof EXPLICIT, clogs: readonly Clog[]): Promise<FaultRecord> {
    const facts = { fault: "clog", phase: "start", target } as const;
    if (clogs.length === 0) {
      const description =
        target === "leader" ? "no running node reports being the leader" : "no link to clog";
      return { ...facts, outcome: "skipped", nodes: [], description, evidence: null };
    }
    this.#target = target;
    const { holds, evidence } = await attempt(() => clogOn(this.#cluster, clogs));
    const description = clogs.map(clogText).join(", ");
    return {
      ...facts,
      outcome: holds ? "installed" : "failed",
      nodes: this.#cluster.nodes.filter((node) => clogs.some(({ to }) => to === node)),
      description: holds ? description : `not verified: ${description}`,
      evidence,
      effect: { clogs: clogs.map((clog) => ({ ...clog })) },
    };
  }

  async #stop(): Promise<FaultRecord> {
    const { holds, evidence } = await attempt(() => clogOn(this.#cluster, []));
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

async function clogOn({ driver, network }: Cluster, clogs: readonly Clog[]) {
  if (network.clog) return network.clog(clogs);
  throw new HarnessError(`The ${driver} driver cannot clog links`);
}

/** `n1>n2 for 200 ms after 50 ms`. */
function clogText({ from, to, afterMs = 0, forMs }: Clog): string {
  const after = afterMs === 0 ? "" : ` after ${afterMs} ms`;
  return `${from}>${to}${forMs === undefined ? "" : ` for ${forMs} ms`}${after}`;
}
