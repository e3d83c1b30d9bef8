import type { Cluster, ProcessState, Verification } from "../../cluster/cluster.ts";
import {
  type EXPLICIT,
  type ExplicitNodes,
  NODES_FORMAT,
  partialStopSchema,
} from "../../core/faults/explicit-values.ts";
import type { FaultName, FaultRecord } from "../../core/faults/faults.ts";
import type { NodeId } from "../../core/ids.ts";
import { deriveSeed, type Random, random, type Seed } from "../../core/random.ts";
import type { Clock } from "../../core/time/clock.ts";
import type { Json } from "../../core/values/json.ts";
import { attempt, type TargetSpec } from "../attempt.ts";
import { type Effect, nodesWith, recordOfStart, recordOfStop } from "../effects.ts";
import type { FaultTraits, NemesisContext } from "../fault.ts";
import { FaultNemesis } from "../fault-nemesis.ts";
import type { FaultOptions } from "../fault-options.ts";
import type { NodeHolds } from "../node-holds.ts";
import {
  type Choice,
  chooseNodes,
  leadersFor,
  type NodeTarget,
  needsLeader,
  withBothLeaderTargets,
} from "../targets.ts";
import { randomStallMs, stallDisks } from "./stall.ts";
import { awaitLeaders, awaitPendingWrites } from "./timing.ts";
import { pickVictims, victimStream } from "./victims.ts";

/** A fault that acts on a node's whole process, such as kill or pause. */
export interface ProcessFault extends FaultTraits {
  /** The name of both the fault and its start operation. */
  readonly name: FaultName;
  readonly summary: string;
  readonly stop: string;
  readonly targets: readonly NodeTarget[];
  /** The node's state after injection. */
  readonly leaves: Exclude<ProcessState, "running">;
  /** Past participles for descriptions, such as `killed` and `restarted`. */
  readonly injectedLabel: string;
  readonly healedLabel: string;
  readonly canHit: readonly ProcessState[];
  /** Faults whose nodes this fault may take over. For example, kill may take a paused node. */
  readonly over: readonly FaultName[];
  /** Whether all injections stay within one fixed minority, because no system survives such damage to a majority. */
  readonly keepsToMinority: boolean;
  /** Whether to prefer moments when the nodes have unsynced writes. */
  readonly awaitsWrites: boolean;
  /** Whether injection waits until the node does something. No other node is tried if it does not, as that takes long. */
  readonly waitsForNode?: true;
  /** Chooses options that the user left open. They are recorded, so a stored schedule does not depend on this function. */
  chooseOptions?(given: FaultOptions, stream: Random, cluster: Cluster): FaultOptions;
  /** What happened to a node, for the description of the record. Default: nothing is added. */
  describe?(evidence: Json): string | null;
  /** `seed` is specific to this injection and node. Returns null, changing nothing, if there is nothing to act on. */
  inject(
    cluster: Cluster,
    node: NodeId,
    seed: Seed,
    options: FaultOptions,
  ): Promise<Verification | null>;
  heal(cluster: Cluster, node: NodeId): Promise<Verification>;
}

type Spec = TargetSpec<NodeTarget, ExplicitNodes>;
type Named = Extract<Spec, { kind: "target" }>;

/**
 * Kills or pauses nodes and brings them back. It restores only nodes that it took down itself, so a node that crashed
 * on its own stays down and the crash remains visible.
 */
export class ProcessNemesis extends FaultNemesis<NodeTarget, ExplicitNodes> {
  readonly #fault: ProcessFault;
  readonly #holds: NodeHolds;
  readonly #voters: readonly NodeId[];
  readonly #endangered: readonly NodeId[];
  readonly #clock: Clock | null;
  readonly #usesEpisodes: boolean;
  /** Affected nodes that are not yet verified as healed, and whether an attempt to heal them has failed. */
  readonly #affected = new Map<NodeId, "hit" | "heal-failed">();
  #target: NodeTarget | typeof EXPLICIT | "none" = "none";

  constructor(fault: ProcessFault, context: NemesisContext) {
    const { clock, cluster, endangered, holds, usesEpisodes = false, seed, voters } = context;
    const targets = withBothLeaderTargets(fault.targets);
    super({ ...fault, ...NODES_FORMAT, start: fault.name, targets }, cluster, seed);
    this.#fault = fault;
    this.#holds = holds;
    this.#voters = voters ?? cluster.nodes;
    this.#endangered = endangered ?? [];
    this.#clock = clock ?? null;
    this.#usesEpisodes = usesEpisodes;
  }

  protected async start(spec: Spec, start: number): Promise<FaultRecord> {
    const { awaitsWrites, name, injectedLabel } = this.#fault;
    const { target } = spec;
    const leaders = spec.kind === "target" ? await this.#leadersFor(spec, start) : [];
    const chosen =
      spec.kind === "target" ? this.#pickNodes(spec, leaders, start) : this.#named(spec.explicit);
    if (chosen.nodes.length > 0) this.#target = target;
    // Take the nodes before any await, so that no other lane chooses them in the meantime.
    for (const node of chosen.nodes) this.#holds.take(node, name);
    const moment = random(this.seed, name, "moment", start);
    if (spec.kind === "target" && awaitsWrites && !this.#usesEpisodes)
      await awaitPendingWrites(this.cluster, chosen.nodes, moment);
    const stalledMs = this.#stallMsOf(spec, moment);
    const isStalled =
      stalledMs > 0 &&
      this.#clock !== null &&
      (await stallDisks(this.cluster, this.#clock, chosen.nodes, stalledMs));
    const options = this.#optionsOf(spec, start);
    const { effects, seeds } = await this.#injectAll(chosen.nodes, start, spec, options);
    const labels = {
      verified: (hit: readonly NodeId[]) => `${injectedLabel} ${hit.join(" ")}`,
      unverified: `not verified as ${injectedLabel}`,
      superseded: "went down in the meantime",
      none: `no node to be ${injectedLabel}`,
    };
    const details = effects.flatMap(({ evidence, node }) => {
      const detail = this.#fault.describe?.(evidence);
      return detail ? [`${node}: ${detail}`] : [];
    });
    const remark =
      [...details, ...(chosen.remark === null ? [] : [chosen.remark])].join("; ") || null;
    const effect = {
      ...this.#effectOf(seeds),
      ...(isStalled && { stalledMs }),
      ...(Object.keys(options).length > 0 && { options }),
    };
    return {
      ...recordOfStart(effects, { fault: name, target, labels, remark }),
      ...(seeds.size > 0 && { effect }),
    };
  }

  #optionsOf(spec: Spec, start: number): FaultOptions {
    if (spec.kind === "explicit") return spec.explicit.options ?? {};
    const { chooseOptions, name } = this.#fault;
    const given = spec.options ?? {};
    return {
      ...chooseOptions?.(given, random(this.seed, name, "options", start), this.cluster),
      ...given,
    };
  }

  async #leadersFor({ among, target }: Named, start: number): Promise<readonly NodeId[]> {
    if (!needsLeader(target)) return leadersFor(target, this.cluster, among);
    const stream = random(this.seed, this.#fault.name, "election", start);
    return awaitLeaders(this.cluster, stream, this.#clock, among);
  }

  #pickNodes({ among, target }: Named, leaders: readonly NodeId[], start: number): Choice {
    const nodes = among ?? this.cluster.nodes;
    return chooseNodes({
      target,
      nodes,
      leaders,
      order: this.#order(start, among),
      dispensable: this.#endangered,
      atMost: nodes.length,
      canHit: (node) => this.#canHit(node),
    });
  }

  #named({ nodes: named }: ExplicitNodes): Choice {
    const { nodes } = this.cluster;
    // A trigger halts a node at an I/O event, and holds it for this fault.
    const isHalted = (node: NodeId): boolean =>
      this.#holds.isHeldBy(node, this.#fault.name) && !this.#affected.has(node);
    return {
      nodes: nodes.filter((node) => named.includes(node) && (this.#canHit(node) || isHalted(node))),
      remark: null,
    };
  }

  /** Episodes have no time to wait for unsynced writes, so they stall the disks to create some. */
  #stallMsOf(spec: Spec, moment: Random): number {
    if (!this.#fault.awaitsWrites) return 0;
    if (spec.kind === "explicit") return spec.explicit.stalledMs ?? 0;
    // A node whose disk is stalled would not reach the write that `during` waits for.
    return this.#usesEpisodes && !spec.options?.during ? randomStallMs(moment) : 0;
  }

  /**
   * Injects the fault on the chosen nodes. A node with nothing to act on is replaced by another, unless the nodes were
   * explicit. Returns seeds only for the nodes that were affected.
   */
  async #injectAll(
    chosen: readonly NodeId[],
    start: number,
    spec: Spec,
    options: FaultOptions,
  ): Promise<{ readonly effects: readonly Effect[]; readonly seeds: ReadonlyMap<NodeId, Seed> }> {
    const mayReplace = spec.kind === "target" && !this.#fault.waitsForNode;
    const order = mayReplace ? this.#order(start, spec.among) : [];
    const effects: Effect[] = [];
    const seeds = new Map<NodeId, Seed>();
    for (let next = chosen; next.length > 0; ) {
      const own = this.#seedsOf(next, start, spec);
      const hits = await Promise.all(
        [...own].map(([node, seed]) => this.#inject(node, seed, options)),
      );
      effects.push(...hits);
      const spared = nodesWith(hits, "spared");
      for (const [node, seed] of own) if (!spared.includes(node)) seeds.set(node, seed);
      const isNew = (node: NodeId): boolean => effects.every((effect) => effect.node !== node);
      next = order.filter((node) => isNew(node) && this.#canHit(node)).slice(0, spared.length);
    }
    return { effects, seeds };
  }

  #seedsOf(nodes: readonly NodeId[], start: number, spec: Spec): ReadonlyMap<NodeId, Seed> {
    const given = spec.kind === "explicit" ? spec.explicit.seeds : undefined;
    const derived = (node: NodeId): Seed => deriveSeed(this.seed, this.#fault.name, start, node);
    return new Map(nodes.map((node) => [node, given?.[node] ?? derived(node)]));
  }

  /** Records the seeds only for permanent damage and crash points, which they determine. Other faults do not use them. */
  #effectOf(seeds: ReadonlyMap<NodeId, Seed>): ExplicitNodes {
    const nodes = [...seeds.keys()];
    const { isLasting, waitsForNode } = this.#fault;
    return isLasting || waitsForNode ? { nodes, seeds: Object.fromEntries(seeds) } : { nodes };
  }

  #order(start: number, among: Named["among"]): readonly NodeId[] {
    const nodes = among ?? this.cluster.nodes;
    const { name, keepsToMinority } = this.#fault;
    const order = random(this.seed, name, start).shuffle(nodes);
    if (!keepsToMinority || among?.length === 1) return order;
    const victims = pickVictims(nodes, among ?? this.#voters, victimStream(this.seed));
    return order.filter((node) => victims.includes(node));
  }

  #canHit(node: NodeId): boolean {
    const { name, canHit, over } = this.#fault;
    const state = this.cluster.processes.state(node);
    return canHit.includes(state) && this.#holds.mayTake(node, name, over);
  }

  async #inject(node: NodeId, seed: Seed, options: FaultOptions): Promise<Effect> {
    const { processes } = this.cluster;
    const { name, leaves } = this.#fault;
    this.#affected.set(node, "hit");
    this.#holds.take(node, name);
    const verification = await attempt(() => this.#fault.inject(this.cluster, node, seed, options));
    if (verification === null) {
      this.#forget(node);
      return { node, result: "spared", evidence: { state: processes.state(node) } };
    }
    const { holds, evidence, unsupported } = verification;
    if (unsupported !== undefined) {
      this.#forget(node);
      return { node, result: "spared", evidence, unsupported };
    }
    if (holds) return { node, result: "verified", evidence };
    const isGone = leaves !== "down" && processes.state(node) === "down";
    return { node, result: isGone ? "superseded" : "unverified", evidence };
  }

  /** With the value `{ only: ["n1"] }`, the other nodes stay affected. */
  protected override async stop(value?: Json): Promise<FaultRecord> {
    const { name, leaves, healedLabel } = this.#fault;
    const only = partialStopSchema.safeParse(value).data?.only ?? this.cluster.nodes;
    const affected = only.filter((node) => this.#affected.has(node));
    const effects = await Promise.all(affected.map((node) => this.#heal(node)));
    const labels = {
      verified: (healed: readonly NodeId[]) => `${healedLabel} ${healed.join(" ")}`,
      unverified: `not verified as ${healedLabel}`,
      superseded: `no longer ${leaves}`,
      none: `no node to be ${healedLabel}`,
    };
    const target = affected.length > 0 ? this.#target : "none";
    return recordOfStop(effects, { fault: name, target, labels });
  }

  /** Skips a node whose state has since been changed by another fault. */
  async #heal(node: NodeId): Promise<Effect> {
    const { processes } = this.cluster;
    const { name, leaves, isLasting } = this.#fault;
    const state = processes.state(node);
    const isRetry = this.#affected.get(node) === "heal-failed" && state !== "down";
    if (state !== leaves && !isRetry) {
      this.#forget(node);
      return { node, result: "superseded", evidence: { state } };
    }
    this.#holds.beginRecovery(node, name);
    const { holds, evidence } = await attempt(() => this.#fault.heal(this.cluster, node));
    const isDown = processes.state(node) === "down";
    const isSuperseded = !holds && isDown && leaves !== "down";
    if (holds || isSuperseded) {
      this.#forget(node);
      return { node, result: holds ? "verified" : "superseded", evidence };
    }
    this.#affected.set(node, "heal-failed");
    this.#holds.take(node, name);
    return { node, result: isLasting && isDown ? "refused" : "unverified", evidence };
  }

  #forget(node: NodeId): void {
    this.#affected.delete(node);
    this.#holds.release(node, this.#fault.name);
  }
}
