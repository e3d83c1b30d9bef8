import { clockSpreadMs } from "../../core/faults/fault-bands.ts";
import { type FaultRecord, faultRecord } from "../../core/faults/faults.ts";
import type { Op } from "../../core/history/op.ts";
import { mayBeByDesign } from "../../core/history/served.ts";
import { type NodeId, NS_PER_MS, NS_PER_S, type Process, type TimeNs } from "../../core/ids.ts";
import { groupOfProcess } from "../../core/plans/client-groups.ts";
import { hasRealPrograms, mayHaveGaps } from "../../core/plans/plan.ts";
import type { Clock } from "../../core/time/clock.ts";
import { membersOf } from "../../core/values/json.ts";
import { hasTrait } from "../../nemesis/faults/registry.ts";
import { traitsOf } from "../../system/node-traits.ts";
import { type Case, workloadsIn } from "../case.ts";
import type { Journal } from "../runner/journal.ts";
import { isExcused } from "../runner/recovery-wait.ts";
import { Answers, type Part, type Standing } from "./answers.ts";
import { AwaitedOperations } from "./awaited-operations.ts";
import { FormerAnswers } from "./former-answers.ts";
import { HealthyAnswers } from "./healthy-answers.ts";
import { type Access, Markers } from "./markers.ts";
import { ReplicaComparison } from "./replica-comparison.ts";

const TIMEOUT_MS = 60_000;
/** A longer wait is announced. A hunt waits this long for a node that need not come back. */
const BRIEF_MS = 8_000;
/** The markers need this long before the first fault, to show how healthy nodes answer. */
const LEARNING_NS = 300 * NS_PER_MS;
/** The longest time between two probes, where each costs CPU. */
const STEPPED_PAUSE_S = 4;
/** Once all nodes are back, volleys get this long to send each type to each node. Another run may send the rest. */
const UNASKED_NS = 2 * NS_PER_S;
const POLL_NS = 10 * NS_PER_MS;

type Options = Access & { clock: Clock; journal(): Journal; log(message: string): void };

/** Holds the next fault back until every node works again, because that fault could revive a stuck node. */
export class RecoveryGate {
  /** Whether the run can have a stuck node. If not, the gate only spaces the episodes of a hunt. */
  readonly isStrict: boolean;
  /** When a wait ran out, or replicas were found to differ. No fault follows. */
  stuckNs: TimeNs | null = null;
  /** The waits of a single run, until each fault was tried. All waits of a simulated built-in system. */
  extensionNs = 0;
  wait: { readonly fromNs: TimeNs; lastNs: TimeNs; isAnnounced?: true } | null = null;
  /** Whether the faults are over and all nodes are back, so that only types of operations have yet to succeed. */
  isFinishing = false;
  readonly awaited: AwaitedOperations;
  #probeNs = 0;
  /** When a whole node was last awaited. */
  #downNs = 0;
  /** The simulator ends the run of a service with a much longer wait for each node. */
  readonly #hasOwnCheck: boolean;
  /** See `FormerAnswers`. */
  readonly #isFormerPlan: boolean;
  readonly #case: Case;
  readonly #options: Options;
  readonly #answers: Answers;
  readonly #markers: Markers;
  readonly #comparison: ReplicaComparison | null;
  #comparisonState: "due" | "running" | "done" = "done";
  /** The clients whose latest request was sent after the latest fault, and the node that got it first. */
  readonly #fresh = new Map<Process, NodeId | null>();
  readonly #active = new Set<string>();
  readonly #untried: Set<string>;
  readonly #members: Set<NodeId>;

  constructor(testCase: Case, options: Options) {
    const { plan, system, workload } = testCase;
    const isExact = plan.driver === "sim" && plan.schedule !== null;
    const isExempt = system.needsOperator || workload.template || plan.overload || plan.livenessMs;
    const canShow = plan.faults.length > 0 && plan.rate > 0 && plan.recoveryMs > 0;
    this.isStrict = canShow && !isExempt && !isExact && !mayHaveGaps(plan);
    this.#hasOwnCheck = !hasRealPrograms(plan) && traitsOf(system).isOpaque;
    this.awaited = new AwaitedOperations(
      workloadsIn(testCase).flatMap((it) => it.awaitedOperations ?? []),
    );
    this.#case = testCase;
    this.#options = options;
    this.#isFormerPlan = plan.driver === "sim" && !plan.strictRecovery;
    const Rules = this.#isFormerPlan ? FormerAnswers : HealthyAnswers;
    this.#answers = new Answers(new Rules(options.clientNodes.length));
    this.#markers = new Markers(testCase);
    const { audit } = plan;
    const compares =
      audit?.betweenEpisodes && audit.operation === "write" && !audit.repairsOnRequest;
    this.#comparison =
      compares && this.isStrict ? new ReplicaComparison(plan, audit.timeoutMs) : null;
    this.#untried = new Set(plan.phases || plan.schedule ? [] : plan.faults);
    const members = traitsOf(system).administration?.membersAtStart(plan.nodes, plan.settings);
    this.#members = new Set(members ?? plan.nodes);
  }

  get isComparing(): boolean {
    return this.#comparisonState === "running";
  }

  onOp(op: Op): void {
    const { plan } = this.#case;
    this.awaited.onOp(op);
    this.#comparison?.onOp(op);
    if (!this.isStrict && !plan.phases) return;
    if (typeof op.process !== "number") this.#onFault(faultRecord(op), op.time);
    else if (op.type === "invoke") this.#fresh.set(op.process, null);
    else {
      const asked = this.#fresh.get(op.process);
      if (!this.#fresh.delete(op.process) || this.#active.size > 0) return;
      const { clientNodes } = this.#options;
      const home = clientNodes[(op.process % plan.concurrency) % clientNodes.length] ?? "";
      if (!this.#markers.areWritten) this.#answers.add(asked ?? home, op);
      else this.#answers.addBesideMarkers(asked ?? home, op);
      const isAdded = op.type === "ok" && op.f === "add" && this.#markers.operation === "add";
      if (isAdded && (!plan.groups || groupOfProcess(plan, op.process)?.isAudited))
        this.#markers.acknowledged.push(op);
      if (this.#answers.sinceNs < 0) this.#probe(op.time, op.time);
    }
  }

  /** A client need not use its home node, and its completion names only the node that it called last. */
  onCall(process: Process, node: NodeId): void {
    if (this.#fresh.get(process) === null && !this.#isFormerPlan) this.#fresh.set(process, node);
  }

  /**
   * When to ask again, or null if the next fault may start. Infinity once a node is stuck.
   * @param isLast whether the run ends after this wait.
   */
  heldUntilNs(nowNs: TimeNs, isLast = false): TimeNs | null {
    if (this.stuckNs !== null) return Infinity;
    if (this.#markers.operation && nowNs < LEARNING_NS) return LEARNING_NS;
    if (this.awaited.holds(nowNs) || this.isComparing) return nowNs + POLL_NS;
    const wait = this.wait ?? { fromNs: nowNs, lastNs: nowNs };
    const missing = this.#missing(wait.fromNs, nowNs, isLast);
    const { plan, system } = this.#case;
    const isCheap = plan.driver === "sim" && !plan.phases && !this.#hasOwnCheck;
    if (isCheap || this.#untried.size > 0) this.extensionNs += nowNs - wait.lastNs;
    wait.lastNs = nowNs;
    this.isFinishing = isLast && missing.every((it) => it.type !== undefined);
    if (!this.isFinishing) this.#downNs = nowNs;
    this.wait = missing.length > 0 ? wait : null;
    if (missing.length === 0) return this.#startComparison() ? nowNs + POLL_NS : null;
    const longestPauseNs = (plan.volleys ? STEPPED_PAUSE_S : 1) * NS_PER_S;
    if (!this.#probe(nowNs, Math.min(longestPauseNs, (nowNs - wait.fromNs) / 4), missing))
      return nowNs + POLL_NS;
    const slowMs = (system.failoverMs ?? 0) + (system.rejoinMs ?? 0);
    const mostMs = this.#hasOwnCheck && !plan.audit ? TIMEOUT_MS : Infinity;
    const limitMs = Math.min(mostMs, system.recoveryTimeoutMs ?? Math.max(TIMEOUT_MS, slowMs));
    const isLong = nowNs - wait.fromNs >= BRIEF_MS * NS_PER_MS;
    const failing = missing.filter((it) => this.#standingOf(it) === "failing");
    const stuck = failing.filter((it) => failureSince(it, wait.fromNs + limitMs * NS_PER_MS));
    if ((isLong || !plan.phases || stuck.length > 0) && this.#isExcused(missing, limitMs))
      for (const part of missing) [part.hasWorked, part.isBack] = [false, true];
    else if (stuck.length > 0) this.#giveUp(failing, nowNs, limitMs);
    else if (isLong && !wait.isAnnounced) {
      wait.isAnnounced = true;
      const who = missing[0]?.node || "the cluster";
      this.#options.log(`Waiting up to ${limitMs / 1_000} s for ${who} to come back.`);
    }
    return nowNs + POLL_NS;
  }

  /** @returns whether one was due. */
  #startComparison(): boolean {
    if (!this.#comparison || this.#comparisonState !== "due" || this.#active.size > 0) return false;
    const { clientNodes, cluster, journal } = this.#options;
    const marked = clientNodes.filter((node) => {
      const { hasWorked, isBack } = this.#answers.part("replica", node);
      return hasWorked && isBack && this.#isOwed(node) && !cluster.processes.isCorrupted(node);
    });
    const { sinceNs } = this.#answers;
    this.#comparisonState = "running";
    void this.#comparison.compare(marked, this.#options).then((divergence) => {
      this.#comparisonState = "done";
      // A fault of another lane may have come meanwhile.
      if (!divergence || this.#answers.sinceNs !== sinceNs || this.#active.size > 0) return;
      journal().note(divergence);
      this.stuckNs = journal().history().endNs;
    });
    return true;
  }

  #onFault(record: FaultRecord | null, nowNs: TimeNs): void {
    if (record === null) return;
    const { effect, evidence, fault, outcome, phase } = record;
    this.#untried.delete(fault);
    if (fault === "membership" && outcome === "healed")
      for (const node of record.nodes) this.#members.add(node);
    else if (phase === "stop" && !(outcome === "healed" && this.#active.delete(fault))) return;
    // A user's own fault can be named `maintenance` too.
    const isAdmin =
      fault === "maintenance" ? record.operation : hasTrait(fault, "isAdminOperation");
    if (phase === "start" && outcome !== "skipped" && !isAdmin) this.#active.add(fault);
    // A removal that timed out can still take effect, so only a confirmed addition makes a member.
    const views = Object.values(membersOf(membersOf(evidence).members));
    for (const { add, remove } of effect && "changes" in effect ? effect.changes : []) {
      for (const node of remove) this.#members.delete(node);
      for (const node of outcome === "installed" ? add : [])
        if (views.every((it) => [it].flat().includes(node))) this.#members.add(node);
    }
    this.#answers.reset(nowNs);
    if (this.#comparisonState === "done") this.#comparisonState = "due";
    this.#fresh.clear();
    this.#markers.acknowledged = [];
    this.wait = null;
    this.#probeNs = 0;
  }

  /** Clients may have no more writes for a node, so only failures keep a wait going. */
  #missing(fromNs: TimeNs, nowNs: TimeNs, isLast: boolean): readonly Part[] {
    if (this.#active.size > 0 || this.#answers.sinceNs < 0) return [];
    const { plan, system } = this.#case;
    const gapMs = Math.min(BRIEF_MS, (10_000 * plan.nodes.length) / plan.rate);
    const patienceNs = (2 * plan.callTimeoutMs + gapMs) * NS_PER_MS;
    // The simulator checks each operation type of a service at the end of the run.
    const checksTypes = this.isStrict && !this.#hasOwnCheck && !this.#isFormerPlan;
    // Volleys take longer to send each type to each node than a whole episode takes.
    const awaitsTypes = checksTypes && (isLast || !plan.volleys);
    return [...this.#answers.parts.values()].filter((it) => {
      if (it.kind === "replica" && system.repairsOnRequest) return false;
      if (it.type !== undefined && !awaitsTypes) return false;
      if (it.kind !== "cluster" && !this.#isOwed(it.node)) return false;
      const standing = this.#standingOf(it);
      const isUnasked = plan.volleys && it.type && it.failures.size === 0;
      if (isUnasked && nowNs >= Math.max(fromNs, this.#downNs) + UNASKED_NS) return false;
      if (nowNs < fromNs + patienceNs) return standing !== "back";
      return standing === "failing" && failureSince(it, nowNs - 5 * patienceNs);
    });
  }

  #standingOf(part: Part): Standing {
    const peers = this.#options.clientNodes.filter((it) => it !== part.node && this.#isOwed(it));
    return this.#answers.standingOf(part, peers);
  }

  #isOwed(node: NodeId): boolean {
    return this.#members.has(node) && this.#options.cluster.processes.state(node) !== "down";
  }

  /** Rounds overlap, because a write to a deposed leader can hang. Returns whether one was due. */
  #probe(nowNs: TimeNs, pauseNs: number, missing?: readonly Part[]): boolean {
    if (nowNs < this.#probeNs) return false;
    const { volleys } = this.#case.plan;
    const leastNs = volleys ? (volleys.gapMs * NS_PER_MS) / 3 : 4 * POLL_NS;
    this.#probeNs = nowNs + Math.max(leastNs, pauseNs);
    // Each probe of a simulation costs CPU. In a long wait, all nodes get one, because a follower may take no marker.
    const isSpared = (node: NodeId) =>
      volleys &&
      pauseNs < NS_PER_S &&
      missing?.every((it) => it.type || (it.node && it.node !== node));
    for (const node of this.#options.clientNodes.filter(
      (it) => this.#members.has(it) && !isSpared(it),
    ))
      void this.#markers.probe(node, nowNs, this.#options, this.#answers);
    return true;
  }

  #isExcused(missing: readonly Part[], limitMs: number): boolean {
    const [{ cluster }, journal] = [this.#options, this.#options.journal()];
    const { toleratedOutageMs } = this.#case.system;
    const claim = { beyondClaim: this.#case.plan.faultsBeyondClaim ?? [], toleratedOutageMs };
    const failures = missing.flatMap((it) => [...it.failures.values()]);
    if (this.#hasOwnCheck && failures.length > 0 && failures.every(mayBeByDesign)) return true;
    // A lease or a timer can be off by as much as the clocks were.
    const isSkewed = clockSpreadMs(journal.history()) > limitMs / 2;
    return !this.isStrict || isSkewed || isExcused({ cluster, journal }, claim);
  }

  /** Notes the broadest failure, which explains the others. */
  #giveUp(missing: readonly Part[], nowNs: TimeNs, waitedMs: number): void {
    this.stuckNs = nowNs;
    const whole = missing.filter((it) => it.type === undefined);
    const isOnlyTypes = whole.every((it) => it.kind === "replica") && whole.length < missing.length;
    const broadest = isOnlyTypes ? missing.filter((it) => it.type !== undefined) : whole;
    const { kind } = broadest.find((it) => it.kind !== "replica") ?? { kind: "replica" as const };
    if (kind !== "replica" && this.#hasOwnCheck) return;
    const parts = broadest.filter((it) => it.kind === (kind === "cluster" ? "node" : kind));
    const nodes = [...new Set(parts.map(({ node }) => node))].sort();
    const types = [...new Set(parts.flatMap(({ type }) => type ?? []))].sort();
    const error = [failureSince((parts[0] ?? missing[0]) as Part, 0)?.error].flat().join(": ");
    const note = { note: "stuck", kind, nodes, waitedMs, error } as const;
    this.#options.journal().note({ ...note, ...(isOnlyTypes && { types }) });
  }
}

function failureSince({ failures }: Part, sinceNs: TimeNs) {
  return [...failures.values()].find(({ time }) => time >= sinceNs);
}
