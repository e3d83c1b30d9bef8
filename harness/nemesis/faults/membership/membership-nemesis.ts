import { type Cluster, runsRealPrograms } from "../../../cluster/cluster.ts";
import { EXPLICIT, explicitChangesSchema } from "../../../core/faults/explicit-values.ts";
import type { FaultRecord } from "../../../core/faults/faults.ts";
import { type NodeId, NS_PER_MS, type TimeNs } from "../../../core/ids.ts";
import { random, type Seed } from "../../../core/random.ts";
import type { NodeView } from "../../../node/program.ts";
import { type Administered, awaitEffect } from "../../admin-requests.ts";
import type { TargetSpec } from "../../attempt.ts";
import { FaultNemesis } from "../../fault-nemesis.ts";
import type { UnderWay } from "../../package.ts";
import { awaitLeaders } from "../../processes/timing.ts";
import { findLeaders } from "../../targets.ts";
import { viewsOf } from "../../views.ts";
import {
  changeText,
  MEMBERSHIP_TARGETS,
  type MembershipTarget,
  MIN_SAFE_MEMBERS,
  type RequestedChange,
  randomMembershipChange,
} from "./membership-changes.ts";
import { membershipRecord } from "./membership-record.ts";
import {
  type ChangeAttempt,
  describeChangeAttempt,
  isReportedByMajority,
  MembershipRequests,
} from "./membership-requests.ts";
import { leadersIn, requestRivalChanges } from "./membership-rivals.ts";

export const MEMBERSHIP_OPERATIONS = {
  name: "membership",
  start: "change-members",
  stop: "restore-members",
} as const;

const FORMAT = {
  ...MEMBERSHIP_OPERATIONS,
  targets: MEMBERSHIP_TARGETS,
  explicit: explicitChangesSchema,
  example: '{"changes":[{"ask":"n1","add":["n4"],"remove":[]}]}',
};

type ExplicitChanges = { readonly changes: readonly RequestedChange[] };
type Views = ReadonlyMap<NodeId, NodeView>;

/**
 * Adds and removes members through the system's admin API. Every node that reports being the leader gets its own
 * change, because one of them may be a deposed leader that does not know it yet. Healing restores the initial members
 * that can still start.
 *
 * A change that is refused or times out is recorded as skipped, because the system may decide when to allow changes.
 * The record of a timed-out change notes that it may still take effect. A change that was acknowledged, but that no
 * majority reports, is recorded as failed.
 */
export class MembershipNemesis extends FaultNemesis<MembershipTarget, ExplicitChanges> {
  readonly #administered: Administered;
  readonly #requests: MembershipRequests;
  readonly #endangered: readonly NodeId[];
  /** When the latest start operation was invoked. */
  #startedNs: TimeNs = 0;
  #target = "none";

  /**
   * A membership that gets too small to survive a failure is soon grown again.
   * @param endangered nodes that may be lost permanently at any time. No change lets the majority depend on them.
   */
  constructor(
    cluster: Cluster,
    seed: Seed,
    administered: Administered,
    endangered: readonly NodeId[] = [],
  ) {
    super(FORMAT, cluster, seed);
    this.#endangered = endangered;
    this.#administered = administered;
    this.#requests = new MembershipRequests(cluster, administered);
  }

  protected async start(
    spec: TargetSpec<MembershipTarget, ExplicitChanges>,
    start: number,
  ): Promise<FaultRecord> {
    this.#startedNs = this.#administered.clock.now();
    this.#target = spec.target;
    try {
      if (spec.kind === "explicit") return await this.#explicit(spec.explicit.changes);
      // The stored runs of built-in systems ignore `among`.
      const leaving = runsRealPrograms(this.cluster) ? spec.among : undefined;
      return await (spec.target === "rivals"
        ? this.#rivals(start)
        : this.#randomChanges(spec.target, start, leaving));
    } finally {
      this.#requests.forget();
    }
  }

  underWay(): UnderWay | null {
    const { asked } = this.#requests;
    if (asked.length === 0) return null;
    const description = `${asked.map(changeText).join("; ")}, in progress when the run ended`;
    const record = { ...this.skipped(this.#target, description), effect: { changes: [...asked] } };
    return { f: FORMAT.start, record };
  }

  async #explicit(changes: readonly RequestedChange[]): Promise<FaultRecord> {
    const possible = possibleOn(this.cluster.nodes, changes);
    return this.#recorded(
      EXPLICIT,
      await Promise.all(possible.map((each) => this.#requests.ask(each))),
    );
  }

  /** @param leaving as in `MemberSituation`. Such a member stays out until the heal. */
  async #randomChanges(
    target: MembershipTarget,
    start: number,
    leaving?: readonly NodeId[],
  ): Promise<FaultRecord> {
    await this.#leaders(start);
    const views = await viewsOf(this.cluster);
    const asked = this.#recipients(views, start).map(async (node) => {
      const change = this.#pickChange(target, start, node, views, leaving);
      return typeof change === "string" ? change : this.#requestNow(change);
    });
    const results = await Promise.all(asked);
    return leaving
      ? this.#recorded(target, results)
      : this.#recordAndRevertIfUnsafe(target, start, results);
  }

  /** Sends a change now. Any time spent waiting for a leader is recorded as `afterMs`, for replay. */
  #requestNow(change: RequestedChange): Promise<ChangeAttempt> {
    const afterMs = Math.ceil((this.#administered.clock.now() - this.#startedNs) / NS_PER_MS);
    return this.#requests.ask(afterMs > 0 ? { ...change, afterMs } : change, afterMs);
  }

  /** Returns the leaders, waiting briefly for an election. Empty for leaderless systems. */
  async #leaders(start: number): Promise<readonly NodeId[]> {
    const { administration, clock } = this.#administered;
    if (!administration.transferRequest) return [];
    const stream = random(this.seed, "membership", start, "election");
    return awaitLeaders(this.cluster, stream, clock);
  }

  /** Records the results. Reverts a change that left too few members to survive a failure. */
  async #recordAndRevertIfUnsafe(
    target: string,
    start: number,
    results: readonly (ChangeAttempt | string)[],
  ): Promise<FaultRecord> {
    const record = await this.#recorded(target, results);
    const last = results.findLast((each) => typeof each !== "string");
    if (last === undefined) return record;
    const { answer, change, wanted } = last;
    if (wanted.length >= MIN_SAFE_MEMBERS || answer.kind === "refused") return record;
    const [ask] = await this.#leaders(start);
    if (ask === undefined) return record;
    const asked = await this.#requestNow({ ask, add: change.remove, remove: change.add });
    const then = describeChangeAttempt(asked, asked.answer.kind === "done");
    return {
      ...record,
      description: `${record.description}; then ${then}`,
      effect: { changes: [...this.#requests.asked] },
    };
  }

  async #rivals(start: number): Promise<FaultRecord> {
    const asked = await requestRivalChanges({
      cluster: this.cluster,
      clock: this.#administered.clock,
      asking: this.#requests,
      stream: random(this.seed, "membership", start, "rivals"),
      draw: (node, views) => this.#pickChange("rivals", start, node, views),
    });
    return this.#recordAndRevertIfUnsafe("rivals", start, asked);
  }

  /** The leaders, or one random node if the system is leaderless. */
  #recipients(views: Views, start: number): readonly NodeId[] {
    const leaders = leadersIn(views);
    if (leaders.length > 0 || this.#administered.administration.transferRequest) return leaders;
    return random(this.seed, "membership", start, "ask")
      .shuffle([...views.keys()])
      .slice(0, 1);
  }

  #pickChange(
    target: MembershipTarget,
    start: number,
    asked: NodeId,
    views: Views,
    leaving?: readonly NodeId[],
  ): RequestedChange | string {
    const members = this.#requests.membersBy(views.get(asked));
    if (members === null) return `${asked} does not report its members`;
    const situation = {
      nodes: this.cluster.nodes,
      running: new Set(views.keys()),
      endangered: this.#endangered,
      members,
      asked,
      leaving,
    };
    return randomMembershipChange(target, situation, random(this.seed, "membership", start, asked));
  }

  async #recorded(
    target: string,
    results: readonly (ChangeAttempt | string)[],
  ): Promise<FaultRecord> {
    const done = results.flatMap((it) =>
      typeof it !== "string" && it.answer.kind === "done" ? it : [],
    );
    const reported = await awaitEffect(
      this.cluster,
      this.#administered.clock,
      () => this.#requests.reportedMembers(),
      (seen) => done.length === 0 || done.some(({ wanted }) => isReportedByMajority(seen, wanted)),
    );
    return membershipRecord(target, results, reported);
  }

  protected override async stop(): Promise<FaultRecord> {
    const { administration } = this.#administered;
    const [leader] = await findLeaders(this.cluster);
    const [anyNode] = administration.transferRequest ? [] : (await viewsOf(this.cluster)).keys();
    const { answer, wanted } = await this.#requests.requestRestore(leader ?? anyNode);
    const reported = await this.#requests.reportedMembers();
    const holds = answer.kind === "done" && isReportedByMajority(reported, wanted);
    const members = wanted.join(" ");
    return {
      fault: "membership",
      phase: "stop",
      target: "members of the beginning",
      outcome: holds ? "healed" : "failed",
      nodes: wanted,
      description: `${holds ? "" : "not verified: "}members restored to ${members}`,
      evidence: { answer: `${answer.kind}: ${answer.text}`, members: Object.fromEntries(reported) },
    };
  }
}

/** Drops nodes that are not in the cluster from the changes. */
function possibleOn(
  nodes: readonly NodeId[],
  changes: readonly RequestedChange[],
): readonly RequestedChange[] {
  const exists = (node: NodeId): boolean => nodes.includes(node);
  return changes
    .map((each) => ({ ...each, add: each.add.filter(exists), remove: each.remove.filter(exists) }))
    .filter(({ ask, add, remove }) => exists(ask) && add.length + remove.length > 0);
}
