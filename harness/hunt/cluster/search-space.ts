// What a cluster's hunt may vary: whatever the system's definition allows and the user has not given.

import { ranges, WORKLOADS, type Workload, writeOnce } from "../../../workloads/registry.ts";
import type { Capabilities } from "../../cluster/cluster.ts";
import { UsageError } from "../../core/errors.ts";
import { maintenanceNames } from "../../core/faults/administration.ts";
import { isClientFault } from "../../core/faults/fault-types.ts";
import { FAULT_NAMES, type FaultName } from "../../core/faults/faults.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { ownTargets } from "../../nemesis/aim/aim.ts";
import { roleTargets } from "../../nemesis/aim/role-targets.ts";
import type { Setting } from "../../nemesis/episodes/draw.ts";
import { faultNamed, hasTrait } from "../../nemesis/faults/registry.ts";
import { needsLeader } from "../../nemesis/targets.ts";
import { planOf } from "../../run/plan/plan.ts";
import type { RunFlags } from "../../run/plan/run-request.ts";
import { traitsOf } from "../../system/node-traits.ts";
import type { System } from "../../system/system.ts";
import { caseFor, listedWorkloads } from "../subject.ts";
import type { Choices } from "./choices.ts";
import type { ClusterHunt } from "./cluster-request.ts";
import type { RunKind } from "./kinds.ts";
import type { GroupLoad } from "./loads.ts";

/** A burst makes responses slow. Each timeout then opens a new connection, which makes them slower still. */
const CALL_TIMEOUT_MS = 2_000;

/** The plan that `run` would make, with all faults that the hunt may use. */
export function usualPlan(
  { run, subject }: ClusterHunt,
  capabilities: Capabilities,
  varied: Partial<RunFlags> = {},
): Plan {
  const { system, workload } = subject;
  const given = { ...run, ...varied };
  // Only some runs have an audit.
  const flags = { ...given, auditTimeout: given.audit ? run.auditTimeout : undefined };
  const single = planOf(flags, flags.seed ?? 0, new Date(), capabilities, system, workload);
  const plan = {
    ...single,
    callTimeoutMs: Math.max(single.callTimeoutMs, system.callTimeoutMs ?? CALL_TIMEOUT_MS),
    isOneOfMany: true,
  };
  if (run.faults?.trim() !== "all") return plan;
  const { binary, server } = traitsOf(system);
  const { tolerates } = system.claimOf(plan.settings);
  const isAllowed = (fault: FaultName): boolean => {
    // Maelstrom never restarts a program, so most keep their state in memory.
    if (binary) return fault === "partition" && plan.faults.includes(fault);
    if (isClientFault(fault)) return capabilities[fault] === null && tolerates.includes(fault);
    // A node that is removed from its cluster loses its data.
    return plan.faults.includes(fault) && !(server?.existing && hasTrait(fault, "losesMembers"));
  };
  const faults = FAULT_NAMES.filter(isAllowed);
  const leftOutFaults = plan.leftOutFaults.filter(({ fault }) => !faults.includes(fault));
  return { ...plan, faults, optionalFaults: faults, leftOutFaults };
}

/** The faults and targets that suit the cluster of a run. */
export function faultsFor(plan: Plan, system: System): Setting {
  const isSingle = plan.nodes.length === 1;
  const suits = (target: string): boolean =>
    needsLeader(target)
      ? system.hasLeaders !== false && !isSingle
      : !isSingle || !["followers", "minority", "majority"].includes(target);
  const faults = plan.faults
    .filter((name) => !isSingle || (name !== "hand-over" && name !== "membership"))
    .map(faultNamed)
    .map((it) => ({
      ...it,
      targets: roleTargets(it, plan).filter(suits),
      otherTargets: it.targets,
      ...(it.name === "maintenance" && {
        operations: maintenanceNames(traitsOf(system).administration, plan),
      }),
    }));
  return {
    faults: faults.filter(({ targets }) => targets.length > 0),
    targetsOf: (fault) => ownTargets(fault).filter(suits),
  };
}

/**
 * Most runs have all stress values, which bring a system to its rare paths sooner. Some keep the defaults, because
 * frequent snapshots and the like also repair damage.
 */
export function chooseCluster(
  hunt: ClusterHunt,
  choices: Choices,
  { name, size }: Pick<RunKind, "name" | "size">,
): Partial<RunFlags> {
  const [{ run }, { system }] = [hunt, hunt.subject];
  if (traitsOf(system).server?.existing) return {};
  const nodeCounts = system.nodeCounts?.(run.settings);
  const isSmallest = size === "smallest" && choices.share(`smallest cluster for ${name}`, 3 / 4);
  const sizes = (nodeCounts ?? []).filter((it, _, all) => {
    if (isSmallest) return it === Math.min(...all);
    return size === "any" || (size === "varied" ? it > 1 : it === system.nodeCount);
  });
  const isCounted = run.on !== "sim" || size === "varied";
  const nodeCount =
    run.nodeCount ??
    (isCounted && sizes[0] ? nextSize(sizes, system.nodeCount, choices) : sizes[0]);
  const isStressed = size === "usual" || choices.share(`stress in ${name}`, 7 / 8);
  return { nodeCount, ...(isStressed && stressedSettings(hunt, choices)) };
}

function stressedSettings({ run, subject: { system } }: ClusterHunt, choices: Choices) {
  const stressed = system.settings.flatMap((it) => {
    const stress = stressOf(it, run.on);
    return stress.length > 0 ? [[it.name, choices.pick(it.name, stress)]] : [];
  });
  const settings = { ...Object.fromEntries(stressed), ...run.settings };
  try {
    system.checkSettings(settings);
    return { settings };
  } catch (thrown) {
    if (thrown instanceof UsageError) return {};
    throw thrown;
  }
}

export function stressOf(
  { simulatedStress, stress = [] }: System["settings"][number],
  driver: RunFlags["on"],
): readonly string[] {
  return (driver === "sim" && simulatedStress) || stress;
}

/**
 * Most users run the default size, so half of the runs have it. Its first two runs come before and after an even size,
 * whose quorums differ most. Each other size then gets a run.
 */
function nextSize(sizes: readonly number[], usual: number | undefined, choices: Choices): number {
  const runsOf = (some: readonly number[]) =>
    some.reduce((sum, it) => sum + choices.countOf("nodes", `${it}`), 0);
  const others = sizes.filter((it) => it !== usual);
  const candidates = [
    others.filter((it) => runsOf([it]) === 0 && runsOf(sizes) >= 3),
    sizes.filter((it) => it === usual && runsOf([it]) <= runsOf(others)),
    others.filter((it) => it % 2 === 0 && runsOf(others) === 0),
    others,
  ];
  return choices.pick("nodes", candidates.find(({ length }) => length > 0) ?? sizes);
}

/** @throws UsageError if `--audit-timeout` would have no effect. */
export function workloadsOf(hunt: ClusterHunt, usual: Plan) {
  const { audit, auditTimeout } = hunt.run;
  const { audited, workloads } = possibleWorkloads(hunt, usual);
  if (auditTimeout !== undefined && (audit === false || !audited))
    throw new UsageError(`--audit-timeout ${auditTimeout} has no effect without an audit`, {
      hint:
        audit === false
          ? "Remove one of the flags."
          : "A hunt audits replicas if the client has readReplica, and you select no other workload.",
    });
  if (audit !== false) return { audited, workloads };
  const others = workloads.filter((it) => it !== writeOnce);
  if (others.length > 0) return { audited: undefined, workloads: others };
  throw new UsageError("--no-audit leaves the workload write-once without a check", {
    hint: "Remove the flag, or select another workload.",
  });
}

function possibleWorkloads({ run, subject }: ClusterHunt, usual: Plan) {
  const { ownWorkloads = [], readsReplicas } = subject.system;
  const first = caseFor(usual, subject).workload;
  const given = listedWorkloads({ ...run, audit: false }, subject, usual.settings);
  const { clientMethods = [], server } = traitsOf(subject.system);
  const hasMethod = readsReplicas || clientMethods.includes("readReplica");
  const canAudit = hasMethod && subject.system.canAudit?.(usual.settings) !== false;
  if (given === null)
    return {
      workloads: [subject.workload || usual.hasOwnWorkload ? alone(first) : first],
      audited: canAudit && first === ranges ? first : usual.audit && first,
    };
  const names = given.length > 0 ? given : [first.name];
  const known = [...ownWorkloads.map(alone), ...WORKLOADS];
  const listed = names.flatMap((name) => known.find((it) => it.name === name) ?? []);
  // The data of earlier runs is still in a running cluster, and only shifted keys avoid it.
  const fresh = listed
    .filter((it) => !server?.existing || it.keys === "any" || !WORKLOADS.includes(it))
    // The simulator cannot run a test template.
    .filter((it) => usual.driver !== "sim" || !it.template);
  const canWrite = readsReplicas || clientMethods.includes("write");
  const audited = canWrite ? writeOnce : listed.find((it) => it.writesOnce && it.keys);
  return {
    workloads: fresh.length > 0 ? fresh : listed,
    audited: canAudit ? audited : usual.audit && first,
  };
}

/** A user's workload may be a changed copy of a built-in one. */
function alone({ keys: _, ...workload }: Workload): Workload {
  return workload;
}

/** Replaces what the search has chosen with the values that the user gave. */
export function withGivenLoad<Load extends GroupLoad>(
  load: Load,
  usual: Plan,
  { fixed }: ClusterHunt,
): Load {
  const isGiven = (...names: string[]) => names.some((name) => fixed[name] !== undefined);
  const { concurrency, keyCount, rate, transactions } = usual;
  return {
    ...load,
    ...(isGiven("concurrency") && { concurrency }),
    ...(isGiven("rate") && { rate }),
    ...(isGiven("keyCount") && { keyCount }),
    ...(isGiven("minTxnLength", "maxTxnLength", "maxWritesPerKey", "keyDist") && { transactions }),
    ...(usual.load && { load: { ...load.load, ...usual.load } }),
  };
}

/** Stalls and batches would count against the user's limits on latency and outages. */
export function hasLimits({ availability, overload, thresholds }: Plan): boolean {
  return (availability ?? overload ?? thresholds) !== undefined;
}
