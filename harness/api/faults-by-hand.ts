import type { Cluster } from "../cluster/cluster.ts";
import type { ServerEndpoint } from "../cluster/server/server.ts";
import { HarnessError } from "../core/errors.ts";
import type { FaultName } from "../core/faults.ts";
import { NEMESIS } from "../core/ids.ts";
import type { Json } from "../core/json.ts";
import { type FaultDefinition, faultOf } from "../nemesis/defined-fault.ts";
import type { Fault } from "../nemesis/fault.ts";
import { NodeHolds } from "../nemesis/node-holds.ts";
import type { Nemesis } from "../nemesis/package.ts";
import { FAULTS } from "../nemesis/packages.ts";
import type { Journal } from "../run/runner/journal.ts";

/** What a test does to a cluster. Each call resolves when evidence shows that it is so, and rejects with a HarnessError otherwise. */
export interface FaultsByHand {
  /** Nodes of one side hear nothing of the other sides; nodes that are not named are a side of their own. */
  partition(...sides: readonly (readonly string[])[]): Promise<void>;
  /** Ends their processes at once. They stay down until {@link heal}. */
  kill(...nodes: readonly string[]): Promise<void>;
  /** Stops their processes, which neither answer nor notice, until {@link heal}. */
  pause(...nodes: readonly string[]): Promise<void>;
  /**
   * Any other fault, one of your own, or one of these in detail.
   *
   * @param value whom it hits and how hard, as records of runs have it under `effect`.
   */
  inflict(fault: FaultName | FaultDefinition, value: Json): Promise<void>;
  /** Undoes it: partitions are open, nodes are up and ready. Left out: everything. */
  heal(fault?: FaultName | FaultDefinition): Promise<void>;
}

export interface Subject {
  readonly cluster: Cluster;
  readonly endpointOf: (node: string) => ServerEndpoint;
  readonly journal: Journal;
  readonly seed: number;
}

const MOST_CURES = 5;

export function faultsByHand({ cluster, endpointOf, journal, seed }: Subject): FaultsByHand {
  const holds = new NodeHolds();
  /** Those that were brought about and not yet undone, the last one last. */
  const inPlace = new Map<string, { readonly nemesis: Nemesis; readonly stop: string }>();

  const carryOut = async (nemesis: Nemesis, f: string, value: Json): Promise<string | null> => {
    journal.record({ process: NEMESIS, type: "info", f, value });
    const record = await nemesis.invoke(f, value);
    journal.record({ process: NEMESIS, type: "info", f, value: { ...record } });
    const { description, evidence, outcome } = record;
    const isSo = outcome === "installed" || outcome === "healed";
    return isSo ? null : `${f}: ${description} (${outcome}: ${JSON.stringify(evidence)})`;
  };

  const inflict = async (asked: FaultName | FaultDefinition, value: Json): Promise<void> => {
    const fault = typeof asked === "string" ? faultCalled(asked) : faultOf(asked, endpointOf);
    const { name, start, stop } = fault;
    const nemesis = inPlace.get(name)?.nemesis ?? fault.create({ cluster, seed, holds });
    inPlace.delete(name);
    inPlace.set(name, { nemesis, stop });
    const problem = await carryOut(nemesis, start, value);
    if (problem !== null) throw new HarnessError(problem);
  };

  const cure = async (name: string, nemesis: Nemesis, stop: string): Promise<void> => {
    let problem: string | null = null;
    for (let tries = 0; tries < MOST_CURES; tries++) {
      problem = await carryOut(nemesis, stop, null);
      if (problem !== null) continue;
      inPlace.delete(name);
      return;
    }
    throw new HarnessError(problem ?? name);
  };

  return {
    inflict,
    partition: async (...sides) =>
      inflict("partition", {
        grudge: grudgeOf(
          cluster.nodes,
          sides.map((side) => among(cluster.nodes, side)),
        ),
      }),
    kill: async (...nodes) => inflict("kill", { nodes: among(cluster.nodes, nodes) }),
    pause: async (...nodes) => inflict("pause", { nodes: among(cluster.nodes, nodes) }),
    async heal(asked) {
      const one = typeof asked === "object" ? asked.name : asked;
      for (const [name, { nemesis, stop }] of [...inPlace].reverse())
        if (one === undefined || one === name) await cure(name, nemesis, stop);
    },
  };
}

function faultCalled(name: FaultName): Fault {
  const fault = FAULTS.find((it) => it.name === name);
  if (fault) return fault;
  throw new HarnessError(`There is no fault '${name}'`, {
    hint: `There are: ${FAULTS.map((it) => it.name).join(", ")}.`,
  });
}

/** The named ones. Faults would pass over a name that no node has. */
function among(nodes: readonly string[], named: readonly string[]): readonly string[] {
  const unknown = named.find((node) => !nodes.includes(node));
  if (unknown === undefined) return named;
  throw new HarnessError(`There is no node '${unknown}'`, {
    hint: `There are: ${nodes.join(", ")}.`,
  });
}

/** For each node, those that it does not hear. */
function grudgeOf(
  nodes: readonly string[],
  sides: readonly (readonly string[])[],
): Readonly<Record<string, readonly string[]>> {
  const sideOf = (node: string): number => sides.findIndex((side) => side.includes(node));
  return Object.fromEntries(
    nodes.map((node) => [node, nodes.filter((other) => sideOf(other) !== sideOf(node))]),
  );
}
