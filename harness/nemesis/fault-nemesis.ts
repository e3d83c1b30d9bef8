import type { Cluster } from "../cluster/cluster.ts";
import { HarnessError } from "../core/errors.ts";
import type { FaultRecord } from "../core/faults/faults.ts";
import type { Seed } from "../core/random.ts";
import type { Json } from "../core/values/json.ts";
import { parseTargetSpec, type TargetSpec, type TargetSpecFormat } from "./attempt.ts";
import type { Fault } from "./fault.ts";
import type { Nemesis } from "./package.ts";

/** A fault's name, and the names of its start and stop operations. */
type Operations = Pick<Fault<string>, "name" | "start" | "stop">;

export function startAndStop<Name extends string>(name: Name) {
  return { name, start: `start-${name}`, stop: `stop-${name}` };
}

/** Passes the two operations of a fault to its methods. */
export abstract class FaultNemesis<Target extends string, Explicit> implements Nemesis {
  protected readonly cluster: Cluster;
  protected readonly seed: Seed;
  readonly #format: Operations & TargetSpecFormat<Target, Explicit>;
  #starts = 0;

  constructor(
    format: Operations & TargetSpecFormat<Target, Explicit>,
    cluster: Cluster,
    seed: Seed,
  ) {
    this.#format = format;
    this.cluster = cluster;
    this.seed = seed;
  }

  async invoke(f: string, value: Json): Promise<FaultRecord> {
    const { name, start, stop } = this.#format;
    if (f === start) return this.start(parseTargetSpec(f, value, this.#format), this.#starts++);
    if (f === stop) return this.stop(value);
    throw new HarnessError(`The ${name} nemesis has no operation '${f}'`);
  }

  /** @param start the number of earlier start operations, which keys the random choices. */
  protected abstract start(spec: TargetSpec<Target, Explicit>, start: number): Promise<FaultRecord>;

  /** Default: the fault has nothing to undo. */
  protected stop(_value?: Json): FaultRecord | Promise<FaultRecord> {
    return this.nothingToUndo(null);
  }

  protected nothingToUndo(evidence: Json): FaultRecord {
    const facts = { fault: this.#format.name, phase: "stop", outcome: "healed" } as const;
    return { ...facts, target: "none", nodes: [], description: "nothing to undo", evidence };
  }

  /** The record of a start operation that was not possible. */
  protected skipped(target: string, description: string): FaultRecord {
    const facts = { fault: this.#format.name, phase: "start", outcome: "skipped" } as const;
    return { ...facts, target, nodes: [], description, evidence: null };
  }
}
