import { RECOVERY_WAIT_MS } from "../../core/history/recovery-status.ts";
import { historyOfGroups, recoveringWorkloads } from "../../core/plans/client-groups.ts";
import { hasRealPrograms, mayHaveGaps, type Plan } from "../../core/plans/plan.ts";
import type { Checker } from "../../core/verdicts/checker.ts";
import type { ClaimedModel } from "../../core/verdicts/consistency.ts";
import type { NotTested } from "../../core/verdicts/not-tested.ts";
import { audit } from "../audit/audit.ts";
import { availability } from "../health/availability.ts";
import { blocking } from "../health/blocking.ts";
import { exceptions } from "../health/exceptions.ts";
import { invariants } from "../health/invariants.ts";
import { type CoverageOptions, nemesisCoverage } from "../health/nemesis-coverage.ts";
import { nodeIncidents } from "../health/node-incidents.ts";
import { partitionSides } from "../health/partition-sides.ts";
import { recovery } from "../health/recovery.ts";
import type { ResponsivenessRules } from "../health/responsiveness.ts";
import { servedShare } from "../health/served-share.ts";
import { stats } from "../health/stats.ts";
import { thresholds } from "../health/thresholds.ts";
import { type GroupCheckers, groupCheckers, idleAsGap } from "./group-checkers.ts";

/** What the checkers need to know about a run, besides its history. */
export interface CheckedRun {
  readonly plan: Plan;
  /** Null if the system states no models. */
  readonly claimed: readonly ClaimedModel[] | null;
  /** The workload's checkers. Its `remarks` only inform, and never make a run invalid. */
  readonly checkers: readonly Checker[];
  readonly remarks: readonly Checker[];
  /** If the plan has groups of clients, their checkers replace `checkers`. */
  readonly groups?: readonly GroupCheckers[] | undefined;
  /** See `NodeTraits`. */
  readonly traits: Readonly<
    Record<"isOpaque" | "asserts" | "hasInvariants" | "notesBlocking", boolean>
  >;
  /** Clients that send each request to all nodes are on no side of a partition. */
  readonly clientsAskAllNodes: boolean;
  /** The operations are programs, which have no home node. Some run only once, and some never end. */
  readonly runsPrograms?: boolean;
  readonly failsWithoutFaults: boolean;
  /** How long the system says that a failover or a recovery may take. Default: 0. */
  readonly allowedOutageMs?: number;
  /** The members of the cluster at its start. Default: all nodes. */
  readonly members?: Plan["nodes"] | undefined;
  readonly coverage: CoverageOptions;
  /** What the driver cannot show. */
  readonly limits: readonly NotTested[];
}

/** A system hangs if it serves nothing for this much longer than its own timeouts explain. */
const HANG_MS = 5_000;
/** If more packets are lost, even a correct system can serve nothing for a long time. */
const HEAVY_LOSS_PPM = 100_000;

/** Stands in for the checkers of a workload that has none, because health checks alone cannot make a history valid. */
const NO_CHECKER: Checker = {
  name: "workload",
  check: async () => ({
    valid: "unknown",
    reason:
      "The workload has no checker, so the history was not checked. Give it `checkers` or a `finalCheck`.",
  }),
};

/** All checkers that apply to a run. */
export function checkersOf(run: CheckedRun, hasAssertions = false): readonly Checker[] {
  const { failsWithoutFaults, groups, plan, runsPrograms = false, traits } = run;
  const checkers = groups
    ? groupCheckers(plan, groups)
    : run.checkers.map((it) => (runsPrograms ? it : idleAsGap(it, plan.workload)));
  // A hunt leaves out the checkers that only take measurements.
  const { isOneOfMany = false } = plan;
  const needsEachType = !mayHaveGaps(plan) && !runsPrograms;
  const checksInvariants = !plan.ignoresInvariants && plan.driver === "sim" && traits.hasInvariants;
  // The workload may bring a recovery checker with other options.
  const addsRecovery = plan.overload && checkers.every(({ name }) => name !== "recovery");
  const own = [
    ...(addsRecovery ? [recovery()] : []),
    ...(plan.thresholds === undefined ? [] : [thresholds(plan.thresholds)]),
    ...(plan.availability === undefined ? [] : [servedShare(plan.availability)]),
    ...checkers,
    ...(plan.audit
      ? [onAuditedGroups(idleAsGap(audit(plan.audit, run.claimed), "the replicas"), plan)]
      : []),
  ];
  return [
    ...(own.length === 0 ? [NO_CHECKER] : own),
    // A group may claim what the main workload only remarks on.
    ...run.remarks.filter((it) => own.every(({ name }) => name !== it.name)),
    ...(hasAssertions || checksInvariants ? [invariants()] : []),
    stats({ mayBeFruitless: !needsEachType, plan }),
    exceptions(),
    availability({
      failsWithoutFaults,
      responsiveness: responsivenessOf(run),
      byType: needsEachType,
      workloadOf: recoveringWorkloads(plan),
      hasOwnClient: plan.service !== undefined,
      nodes: plan.nodes,
      roles: plan.roles,
    }),
    nemesisCoverage({ ...run.coverage, runsPrograms }),
    ...(!isOneOfMany && traits.notesBlocking ? [blocking()] : []),
    ...(isOneOfMany || runsPrograms || run.clientsAskAllNodes
      ? []
      : [partitionSides({ nodes: plan.nodes, roundTripMs: roundTripMsOf(plan) })]),
    nodeIncidents({
      isProof: !hasRealPrograms(plan),
      asserts: traits.asserts,
    }),
  ];
}

function responsivenessOf(run: CheckedRun): ResponsivenessRules | undefined {
  const { allowedOutageMs = 0, plan, members = plan.nodes, runsPrograms = false } = run;
  if (plan.overload || plan.lossPpm > HEAVY_LOSS_PPM || run.failsWithoutFaults) return undefined;
  const expectsTimeouts = plan.lossPpm > 0 || runsPrograms;
  const hangMs = Math.max(HANG_MS + allowedOutageMs, expectsTimeouts ? RECOVERY_WAIT_MS : 0);
  return {
    // In virtual time, a busy machine cannot be the cause.
    hangMs: plan.stepper?.roles.length ? Math.min(hangMs, RECOVERY_WAIT_MS) : hangMs,
    // Other simulated hunts have their own probes for each type and node.
    checksParts: hasRealPrograms(plan) || !plan.isOneOfMany,
    expectsTimeouts,
    members,
    mayHaveGaps: mayHaveGaps(plan),
  };
}

function onAuditedGroups(checker: Checker, plan: Plan): Checker {
  return {
    ...checker,
    check: (history, budget) =>
      checker.check(
        historyOfGroups(history, plan, (it) => it.isAudited),
        budget,
      ),
  };
}

/** The round-trip time between nodes, or null if the run adds no latency. */
function roundTripMsOf({ latency }: Plan): number | null {
  return latency.kind === "none" ? null : 2 * latency.meanMs;
}
