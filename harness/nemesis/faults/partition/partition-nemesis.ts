import {
  afterProbes,
  type Cluster,
  type Grudge,
  type Probes,
  type Verification,
} from "../../../cluster/cluster.ts";
import {
  type EXPLICIT,
  type ExplicitPartition,
  explicitPartitionSchema,
  ofNodes,
} from "../../../core/faults/explicit-values.ts";
import type { FaultRecord } from "../../../core/faults/faults.ts";
import type { NodeId } from "../../../core/ids.ts";
import { type Random, random, type Seed } from "../../../core/random.ts";
import type { Clock } from "../../../core/time/clock.ts";
import { type Json, membersOf } from "../../../core/values/json.ts";
import { plural } from "../../../core/values/plural.ts";
import { attempt, type TargetSpec } from "../../attempt.ts";
import { FaultNemesis } from "../../fault-nemesis.ts";
import { awaitLeaders, awaitPendingWrites } from "../../processes/timing.ts";
import { findLeaders, targetSize } from "../../targets.ts";
import { describedGrudge } from "./describe-grudge.ts";
import { type Partition, partitionOf, SHAPES, type Shape, splitBetween } from "./grudges.ts";

/**
 * The shapes in `grudges.ts`, plus targets that depend on the leader. `leader` isolates the leader. `leader-minority`
 * puts the leader in the largest possible minority. `leader-deaf` lets the leader send but not receive. `followers`
 * isolates a minority that contains no leader.
 */
export const PARTITION_TARGETS = [
  ...SHAPES,
  "leader",
  "leader-minority",
  "leader-deaf",
  "followers",
] as const;
/** `minority` isolates the largest minority. `all` isolates a whole role, or else each node from every other. */
export const OTHER_PARTITION_TARGETS = ["minority", "all"] as const;
export type PartitionTarget = (typeof PARTITION_TARGETS | typeof OTHER_PARTITION_TARGETS)[number];

export const PARTITION_OPERATIONS = {
  name: "partition",
  start: "start-partition",
  stop: "stop-partition",
} as const;

/** The value of a heal that waits for its probes, because no later record could report them. */
export const FINAL_HEAL = { isFinal: true };

const FORMAT = {
  ...PARTITION_OPERATIONS,
  targets: [...PARTITION_TARGETS, ...OTHER_PARTITION_TARGETS],
  explicit: explicitPartitionSchema,
  example: '{"grudge":{"n1":["n2"]}}, where n1 drops messages from n2',
};

/** A partition that was injected, verified or not, and is not yet verified as healed. */
interface ActivePartition {
  readonly target: PartitionTarget | typeof EXPLICIT;
  readonly partition: Partition;
}

/** Partitions the network and heals it. The nodes are random, unless the start operation lists the blocked links. */
export class PartitionNemesis extends FaultNemesis<PartitionTarget, ExplicitPartition> {
  readonly #clock: Clock | null;
  readonly #pausedFirst: boolean;
  #active: ActivePartition | null = null;
  /** The probes of the last step, whose result goes into the record of the next one. */
  #probes: Probes | undefined;

  /**
   * @param clock used to wait for a leader when there is none. Default: there is no schedule to keep, as in a
   * scripted test, so a step waits for its probes and not for a leader.
   * @param pausedFirst whether to isolate paused nodes in preference to others. Default: no preference.
   */
  constructor(
    cluster: Cluster,
    seed: Seed,
    clock: Clock | null = null,
    pausedFirst: boolean = false,
  ) {
    super(FORMAT, cluster, seed);
    this.#pausedFirst = pausedFirst;
    this.#clock = clock;
  }

  protected async start(
    spec: TargetSpec<PartitionTarget, ExplicitPartition>,
    start: number,
  ): Promise<FaultRecord> {
    const { target } = spec;
    const plan = await this.#plan(spec, start);
    const facts = { fault: "partition", phase: "start", target } as const;
    if (typeof plan === "string") return this.skipped(target, plan);
    if (target === "leader" || target === "leader-minority") {
      await awaitPendingWrites(this.cluster, plan.nodes, random(this.seed, "moment", start));
      if (!this.#separatesLiveNodes(plan))
        return this.skipped(target, `${plan.nodes.join(" ")} went down in the meantime`);
    }
    this.#active = { target, partition: plan };
    const earlier = this.#probes?.soFar();
    const applied = await attempt(() => this.cluster.network.partition(plan.grudge));
    const waits = applied.probes && !(applied.holds && this.#clock);
    const verification = waits ? await attempt(() => afterProbes(applied)) : applied;
    const followUp = this.#followUp(verification, earlier);
    const { gaps = [], unsupported } = verification;
    // The driver could block only some of the links, so heal those and skip the fault.
    if (unsupported !== undefined && (await this.stop(FINAL_HEAL)).outcome === "healed")
      return {
        ...this.skipped(target, `not supported here: ${unsupported}`),
        gaps: [unsupported],
        ...followUp,
      };
    return {
      ...facts,
      outcome: verification.holds ? "installed" : "failed",
      nodes: plan.nodes,
      description: verification.holds ? plan.description : `not verified: ${plan.description}`,
      evidence: verification.evidence,
      effect: effectOf(plan),
      ...(gaps.length > 0 && { gaps }),
      ...followUp,
    };
  }

  /** A partition that ended before its probes did is confirmed by the traffic that it dropped. */
  #followUp(
    { droppedTraffic = 0, probes }: Verification,
    earlier: ReturnType<Probes["soFar"]> | undefined,
  ): Pick<FaultRecord, "isUnconfirmed" | "previous"> {
    this.#probes = probes;
    const own = probes ? { isUnconfirmed: true } : {};
    if (!earlier) return own;
    const isKnown = !earlier.holds || earlier.isComplete || droppedTraffic > 0;
    const holds = isKnown ? earlier.holds : null;
    return { ...own, previous: { holds, evidence: earlier.evidence } };
  }

  /** The partition to inject, or the reason that none is possible. */
  async #plan(
    spec: TargetSpec<PartitionTarget, ExplicitPartition>,
    start: number,
  ): Promise<Partition | string> {
    const { nodes } = this.cluster;
    if (nodes.filter((node) => this.#isUp(node)).length < 2) return "fewer than two nodes are up";
    const partition =
      spec.kind === "explicit"
        ? describedGrudge(nodes, grudgeOf(nodes, spec.explicit))
        : await this.#generate(spec.target, start, spec.among);
    if (typeof partition === "string") return partition;
    if (partition === null) return `${plural(nodes.length, "node")} cannot be partitioned this way`;
    if (!this.#separatesLiveNodes(partition))
      return `${partition.description} would not separate any two nodes that are up`;
    return partition;
  }

  async #generate(
    target: PartitionTarget,
    start: number,
    among?: readonly NodeId[],
  ): Promise<Partition | string | null> {
    const { nodes } = this.cluster;
    const pool = among ?? nodes;
    const stream = random(this.seed, "partition", start);
    if (target === "all" && pool.length === nodes.length)
      return describedGrudge(
        nodes,
        grudgeOf(nodes, { grudge: Object.fromEntries(nodes.map((it) => [it, nodes])) }),
      );
    if (
      target === "all" ||
      target === "minority" ||
      (among && (target === "one" || target === "majority"))
    )
      return splitBetween(
        nodes,
        new Set(stream.shuffle(pool).slice(0, targetSize(target, pool.length))),
      );
    if (!isAboutLeaders(target)) return partitionOf(target, pool, stream);
    const leaders =
      target === "followers"
        ? await findLeaders(this.cluster, pool)
        : await awaitLeaders(this.cluster, random(this.seed, "election", start), this.#clock, pool);
    if (target !== "followers" && leaders.length === 0)
      return "no running node reports being the leader";
    if (target === "leader-deaf") return blockIncoming(nodes, stream.pick(leaders));
    const { processes } = this.cluster;
    const asleep = nodes.filter((node) => this.#pausedFirst && processes.state(node) === "paused");
    return splitBetween(nodes, new Set(sideOf(target, { nodes: pool, leaders, asleep }, stream)));
  }

  /** Whether the partition blocks a link between two nodes that are up. If not, no probe could verify it. */
  #separatesLiveNodes({ grudge }: Partition): boolean {
    return [...grudge].some(
      ([to, blocked]) => this.#isUp(to) && [...blocked].some((from) => this.#isUp(from)),
    );
  }

  #isUp(node: NodeId): boolean {
    return this.cluster.processes.state(node) !== "down";
  }

  protected override async stop(value?: Json): Promise<FaultRecord> {
    const active = this.#active;
    const earlier = this.#probes?.soFar();
    const applied = await attempt(() => this.cluster.network.heal());
    const waits = applied.probes && (membersOf(value).isFinal || !(applied.holds && this.#clock));
    const verification = waits ? await attempt(() => afterProbes(applied)) : applied;
    if (verification.holds) this.#active = null;
    const what = active?.partition.description ?? "all links (no partition was active)";
    return {
      fault: "partition",
      phase: "stop",
      outcome: verification.holds ? "healed" : "failed",
      target: active?.target ?? "none",
      nodes: active?.partition.nodes ?? [],
      description: verification.holds ? `healed: ${what}` : `not verified as healed: ${what}`,
      evidence: verification.evidence,
      ...this.#followUp(verification, earlier),
    };
  }
}

type LeaderTarget = Exclude<PartitionTarget, Shape | "minority" | "all">;

function isAboutLeaders(target: Shape | LeaderTarget): target is LeaderTarget {
  return SHAPES.every((shape) => shape !== target);
}

function blockIncoming(nodes: readonly NodeId[], node: NodeId): Partition | null {
  return describedGrudge(nodes, grudgeOf(nodes, { grudge: { [node]: nodes } }));
}

interface Situation {
  readonly nodes: readonly NodeId[];
  readonly leaders: readonly NodeId[];
  /** Paused nodes. One of them may be a former leader that does not know it has been deposed. */
  readonly asleep: readonly NodeId[];
}

/** The nodes to isolate from the others. */
function sideOf(
  target: LeaderTarget,
  { asleep, leaders, nodes }: Situation,
  stream: Random,
): readonly NodeId[] {
  const followers = nodes.filter((node) => !leaders.includes(node));
  const isPaused = (node: NodeId): number => Number(asleep.includes(node));
  const minority = stream
    .shuffle(followers)
    .toSorted((a, b) => isPaused(b) - isPaused(a))
    .slice(0, targetSize("followers", nodes.length));
  if (target === "followers") return minority;
  const leader = stream.pick(leaders);
  return target === "leader" ? [leader] : [leader, ...minority.slice(1)];
}

/** Converts an explicit value to a grudge, ignoring nodes that are not in the cluster. */
function grudgeOf(nodes: readonly NodeId[], { grudge }: ExplicitPartition): Grudge {
  return new Map(
    ofNodes(nodes, grudge)
      .map(([to, blocked]) => [to, nodes.filter((node) => blocked.includes(node))] as const)
      .map(([to, blocked]) => [to, new Set(blocked.filter((from) => from !== to))] as const)
      .filter(([, blocked]) => blocked.size > 0),
  );
}

function effectOf({ grudge }: Partition): ExplicitPartition {
  return { grudge: Object.fromEntries([...grudge].map(([to, blocked]) => [to, [...blocked]])) };
}
