import { HarnessError } from "../../core/errors.ts";
import {
  type EXPLICIT,
  type ExplicitNodeFaults,
  explicitNodeFaultsSchema,
  ofNodes,
} from "../../core/faults/explicit-values.ts";
import type { NodeFault } from "../../core/faults/fault-types.ts";
import type { FaultRecord } from "../../core/faults/faults.ts";
import type { NodeId } from "../../core/ids.ts";
import { type Random, random } from "../../core/random.ts";
import { attempt, type TargetSpec } from "../attempt.ts";
import { type Effect, HEAL_LABELS, recordOfStart, recordOfStop } from "../effects.ts";
import type { FaultTraits, NemesisContext } from "../fault.ts";
import { FaultNemesis, startAndStop } from "../fault-nemesis.ts";
import type { FaultOptions } from "../fault-options.ts";
import { NodeHolds } from "../node-holds.ts";
import {
  chooseNodes,
  leadersFor,
  NODE_TARGETS,
  type NodeTarget,
  targetSize,
  withBothLeaderTargets,
} from "../targets.ts";
import { nodeFaultsAsJson } from "./node-fault-shrinking.ts";

export type NodeFaultName = NodeFault["kind"];
type Of<Name extends NodeFaultName> = NodeFault & { readonly kind: Name };

/** A node fault is a temporary degradation of a running node, such as packet loss or a CPU limit. */
export interface NodeFaultType<Name extends NodeFaultName = NodeFaultName> extends FaultTraits {
  readonly name: Name;
  readonly summary: string;
  /** Default: all node targets. */
  readonly targets?: readonly NodeTarget[];
  /**
   * Whether the node fault can crash a node. If so, it affects at most a minority, and other faults do not kill or
   * pause those nodes while it is active, because they could not restart.
   */
  readonly canCrashNodes?: true;
  /** Whether the nodes are reserved as with `canCrashNodes`, although they keep running. */
  readonly holdsNodes?: true;
  /** Whether the fault acts outside the node, so that it neither blocks other faults there nor is blocked by them. */
  readonly ignoresHolds?: true;
  /** The maximum number of distinct nodes affected over the whole run. Default: no limit. */
  readonly maxNodesPerRun?: (nodeCount: number) => number;
  /** Whether each node gets its own random severity. Clocks that are all skewed equally would still agree. */
  readonly variesByNode?: true;
  /**
   * Generates a severity that is noticeable but lets a correct system complete most operations. A minority can be
   * degraded more than a majority, which the system needs to make progress.
   */
  draw(isMinority: boolean, random: Random, options?: FaultOptions): Of<Name>;
  /** Replaces `draw` in episodes, which are too short to try one impairment at a time. Default: `draw`. */
  drawForEpisode?(isMinority: boolean, random: Random): Of<Name>;
  /** A short description of the node fault, such as `30 % loss`. */
  describe(nodeFault: Of<Name>): string;
}

type NodeFaultsByNode = ReadonlyMap<NodeId, NodeFault>;

interface Chosen {
  readonly drawn: NodeFaultsByNode;
  /** A note on how the nodes were chosen, for the record's description. */
  readonly remark: string | null;
}

/**
 * Injects one kind of node fault on running nodes and heals it. The nodes and the severity are random, unless the
 * start operation specifies both. Healing also restarts nodes that the node fault crashed.
 */
export class NodeFaultNemesis extends FaultNemesis<NodeTarget, ExplicitNodeFaults> {
  readonly #fault: NodeFaultType;
  readonly #generator: NodeFaultType["draw"];
  readonly #holds: NodeHolds;
  readonly #endangered: readonly NodeId[];
  /** Nodes where injection was attempted, verified or not, and healing has not been verified yet. */
  readonly #affected = new Set<NodeId>();
  #target: NodeTarget | typeof EXPLICIT | "none" = "none";

  constructor(
    fault: NodeFaultType,
    { cluster, endangered, holds, usesEpisodes = false, seed }: NemesisContext,
  ) {
    const targets = withBothLeaderTargets(fault.targets ?? NODE_TARGETS);
    const example = '{"disturbances":{"n1":{"kind":"cpu","percent":20}}}';
    super(
      { ...startAndStop(fault.name), targets, explicit: explicitNodeFaultsSchema, example },
      cluster,
      seed,
    );
    this.#fault = fault;
    this.#generator = (usesEpisodes && fault.drawForEpisode) || fault.draw;
    this.#holds = fault.ignoresHolds ? new NodeHolds() : holds;
    this.#endangered = endangered ?? [];
  }

  protected async start(
    spec: TargetSpec<NodeTarget, ExplicitNodeFaults>,
    start: number,
  ): Promise<FaultRecord> {
    const { target } = spec;
    const leaders =
      spec.kind === "target" ? await leadersFor(spec.target, this.cluster, spec.among) : [];
    const { drawn, remark } =
      spec.kind === "target" ? this.#choose(spec, leaders, start) : this.#named(spec.explicit);
    const chosen = [...drawn.keys()];
    if (chosen.length > 0) this.#target = target;
    const effects = await Promise.all([...drawn].map((each) => this.#inject(...each)));
    const labels = {
      verified: (hit: readonly NodeId[]) => this.#describe(hit, drawn),
      unverified: `not verified (${this.#describe(chosen, drawn)})`,
      superseded: "affected by another fault in the meantime",
      none: "no eligible node",
    };
    return {
      ...recordOfStart(effects, { fault: this.#fault.name, target, labels, remark }),
      ...(chosen.length > 0 ? { effect: nodeFaultsAsJson([...drawn]) } : {}),
    };
  }

  #choose(
    { among, options, target }: Extract<TargetSpec<NodeTarget, never>, { kind: "target" }>,
    leaders: readonly NodeId[],
    start: number,
  ): Chosen {
    const nodes = among ?? this.cluster.nodes;
    const { canCrashNodes, maxNodesPerRun } = this.#fault;
    const minority = targetSize("minority", nodes.length);
    const limit = maxNodesPerRun?.(nodes.length) ?? (canCrashNodes ? minority : nodes.length);
    const atMost = among ? Math.max(1, limit) : limit;
    const order = random(this.seed, this.#fault.name, maxNodesPerRun ? "victims" : start)
      .shuffle(nodes)
      .slice(0, maxNodesPerRun ? atMost : nodes.length);
    const chosen = chooseNodes({
      target,
      nodes,
      leaders,
      order,
      dispensable: this.#endangered,
      canHit: (node) => this.#canHit(node),
      atMost,
    });
    const isMinority = chosen.nodes.length <= minority;
    return {
      drawn: this.#generate(chosen.nodes, start, isMinority, options),
      remark: chosen.remark,
    };
  }

  #named({ disturbances: nodeFaults }: ExplicitNodeFaults): Chosen {
    const { name } = this.#fault;
    const other = Object.values(nodeFaults).find(({ kind }) => kind !== name);
    if (other)
      throw new HarnessError(
        `Nemesis operation 'start-${name}' names a disturbance of kind '${other.kind}'`,
        {
          hint: `This operation can only inject '${name}'.`,
        },
      );
    const named = ofNodes(this.cluster.nodes, nodeFaults);
    return { drawn: new Map(named.filter(([node]) => this.#canHit(node))), remark: null };
  }

  #canHit(node: NodeId): boolean {
    const isRunning = this.cluster.processes.state(node) === "running";
    return isRunning && this.#holds.mayTake(node, this.#fault.name, []);
  }

  #generate(
    nodes: readonly NodeId[],
    start: number,
    isMinority: boolean,
    options?: FaultOptions,
  ): NodeFaultsByNode {
    const { variesByNode } = this.#fault;
    return new Map(
      nodes.map((node) => {
        const purpose = ["strength", start, ...(variesByNode ? [node] : [])];
        const stream = random(this.seed, this.#fault.name, ...purpose);
        return [node, this.#generator(isMinority, stream, options)];
      }),
    );
  }

  async #inject(node: NodeId, nodeFault: NodeFault): Promise<Effect> {
    const { processes, nodeFaults } = this.cluster;
    const { canCrashNodes, holdsNodes } = this.#fault;
    this.#affected.add(node);
    if (canCrashNodes || holdsNodes) this.#holds.take(node, this.#fault.name);
    const { holds, evidence, unsupported } = await attempt(() =>
      nodeFaults.inject(node, nodeFault),
    );
    if (unsupported !== undefined) {
      this.#affected.delete(node);
      this.#holds.release(node, this.#fault.name);
      return { node, result: "spared", evidence, unsupported };
    }
    // If a node is fully partitioned, no probe can verify that its traffic is disturbed.
    const isUnverifiable = evidence?.probes === 0;
    if (holds && !isUnverifiable) return { node, result: "verified", evidence };
    if (!isUnverifiable && (canCrashNodes || processes.state(node) === "running"))
      return { node, result: "unverified", evidence };
    // No stop operation may follow in this round, so heal now rather than leave an unrecorded fault active.
    await this.#heal(node);
    return { node, result: "superseded", evidence };
  }

  protected override async stop(): Promise<FaultRecord> {
    const affected = this.cluster.nodes.filter((node) => this.#affected.has(node));
    const effects = await Promise.all(affected.map((node) => this.#heal(node)));
    const target = affected.length > 0 ? this.#target : "none";
    return recordOfStop(effects, { fault: this.#fault.name, target, labels: HEAL_LABELS });
  }

  /** Heals a node even if another fault has it down. Otherwise the node fault would return when it restarts. */
  async #heal(node: NodeId): Promise<Effect> {
    this.#holds.beginRecovery(node, this.#fault.name);
    const { nodeFaults } = this.cluster;
    const { holds, evidence } = await attempt(() => nodeFaults.heal(node, this.#fault.name));
    const isStillDeadly = !holds && this.#fault.canCrashNodes;
    if (isStillDeadly) this.#holds.take(node, this.#fault.name);
    else this.#holds.release(node, this.#fault.name);
    if (holds) this.#affected.delete(node);
    return { node, result: holds ? "verified" : "unverified", evidence };
  }

  /** Describes the node faults, grouping nodes with the same severity: `n2 n3: 30 % loss`. */
  #describe(nodes: readonly NodeId[], drawn: NodeFaultsByNode): string {
    const groups = new Map<string, NodeId[]>();
    for (const node of nodes) {
      const nodeFault = drawn.get(node);
      if (!nodeFault) continue;
      const labels = this.#fault.describe(nodeFault);
      groups.set(labels, [...(groups.get(labels) ?? []), node]);
    }
    return [...groups].map(([labels, group]) => `${group.join(" ")}: ${labels}`).join("; ");
  }
}
