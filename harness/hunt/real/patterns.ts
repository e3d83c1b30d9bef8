// The ways in which a phase combines faults. They describe what is hard for any replicated or durable system.

import { type ChainStep, SAME_NODE } from "../../core/faults/chains.ts";
import { CLIENT_FAULTS, isClientFault } from "../../core/faults/fault-types.ts";
import type { FaultName } from "../../core/faults/faults.ts";
import type { IoSite } from "../../core/faults/io-sites.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { roleTargets } from "../../nemesis/aim/role-targets.ts";
import { faultNamed } from "../../nemesis/faults/registry.ts";
import { needsLeader, takesOutLeader } from "../../nemesis/targets.ts";
import type { Choices } from "./choices.ts";

/** The cluster of a run, and what the hunt has learned about the system. */
export interface Situation extends Pick<Plan, "faults" | "nodes" | "roles"> {
  readonly choices: Choices;
  readonly hasLeaders: boolean;
  /** The time that the system needs to notice a failed node and replace it. */
  readonly failoverMs: number;
  /** Whether crash points must only kill. */
  readonly keepsPower: boolean;
  readonly sites: readonly IoSite[];
}

export interface Pattern {
  readonly name: string;
  /** Its share of the phases. 0 if it is not possible. */
  weight(situation: Situation): number;
  steps(situation: Situation): readonly ChainStep[];
  /** Whether the phase needs a burst of writes. */
  readonly needsBurst?: true;
}

const CRASHES = ["kill", "power-loss", "terminate"] as const;
const OUTAGES = ["pause", "partition", "kill"] as const;
/** Most published bugs involve one of these. */
const MAIN_FAULTS: readonly FaultName[] = [...OUTAGES, "power-loss", "disk-error"];

export const PATTERNS: readonly Pattern[] = [
  {
    // Faults starve the load that a race needs. A single node has fewer other ways to fail.
    name: "no fault",
    weight: ({ nodes }) => (nodes.length === 1 ? 5 : 2),
    steps: () => [],
  },
  {
    name: "one fault",
    weight: ({ faults }) => (faults.length > 0 ? 4 : 0),
    steps: (at) => [stepOf(at, at.choices.pick("one fault", at.faults, weightAlone))],
  },
  {
    name: "two faults at once",
    weight: (at) => (faultsWith(at, "deposes").length > 1 && at.nodes.length > 1 ? 1 : 0),
    steps(at) {
      const first = faultAmong(at, "first of two", at.faults);
      const others = faultsWith(at, "deposes").filter((it) => it !== first);
      const second = stepOf(at, faultAmong(at, `during ${first}`, others));
      return [stepOf(at, first), { ...second, overlaps: true }];
    },
  },
  {
    name: "quick restarts",
    weight: (at) => (has(at, CRASHES) ? 1.5 : 0),
    steps(at) {
      const first = crashOf(at, "quick restarts");
      const isOneNode = first.target === "one" || first.target === "followers";
      return [first, { ...first, delayMs: 0, ...(isOneNode && { target: SAME_NODE }) }];
    },
  },
  {
    // A slow disk widens the window between an acknowledgment and its sync.
    name: "a crash on a slow disk",
    needsBurst: true,
    weight: (at) => (has(at, ["disk-slow"]) && has(at, ["power-loss"]) ? diskWeight(at) : 0),
    steps(at) {
      const options = { latency: `${at.choices.stream.between(150, 400)}ms` };
      const crash = { fault: "power-loss", target: "all", durationMs: 0, overlaps: true } as const;
      return [
        { fault: "disk-slow", target: "all", options, delayMs: 0, durationMs: 0 },
        { ...crash, delayMs: at.choices.stream.between(400, 1_000) },
      ];
    },
  },
  {
    name: "a crash at an I/O site",
    needsBurst: true,
    weight: (at) => (sitesIn(at, "running").length > 0 ? diskWeight(at) : 0),
    steps: (at) => [crashAtSite(at, "running")],
  },
  {
    name: "a crash during recovery",
    weight: (at) => (sitesIn(at, "restart").length > 0 ? (at.nodes.length > 1 ? 6 : 1) : 0),
    steps: (at) => [crashAtSite(at, "restart")],
  },
  {
    name: "a node lags and catches up",
    weight: (at) => (at.nodes.length > 2 && has(at, OUTAGES) ? 5 : 0),
    needsBurst: true,
    steps: lagging,
  },
  {
    name: "a fault during an admin operation",
    weight: (at) => (faultsWith(at, "isAdminOperation").length > 0 && has(at, OUTAGES) ? 1.5 : 0),
    steps(at) {
      const operation = faultAmong(at, "admin operation", faultsWith(at, "isAdminOperation"));
      const fault = stepOf(at, faultAmong(at, `during ${operation}`, OUTAGES));
      const delayMs = at.choices.stream.between(0, 60);
      return [stepOf(at, operation), { ...fault, delayMs, overlaps: true }];
    },
  },
  {
    name: "clients retry",
    weight: (at) => (has(at, CLIENT_FAULTS) ? 3.5 : 0),
    steps(at) {
      // Each injection draws its own severity, so several short ones cover more than a long one.
      const brief = (fault: FaultName) => ({ fault, target: "all", delayMs: 0, durationMs: 1_500 });
      return CLIENT_FAULTS.filter((it) => has(at, [it])).flatMap((it) => [brief(it), brief(it)]);
    },
  },
  {
    // A retry is hardest to recognize after the node has lost its memory of the first attempt.
    name: "clients retry after a crash",
    weight: (at) => (has(at, ["lost-response"]) && has(at, CRASHES) ? 2 : 0),
    steps(at) {
      const options = { connection: "hang" };
      return [
        { fault: "lost-response", target: "all", options, delayMs: 200, durationMs: 0 },
        { ...crashOf(at, "a retry"), overlaps: true },
      ];
    },
  },
  {
    name: "a crash after a rare log line",
    weight: (at) => (has(at, CRASHES) && has(at, ["pause", "partition"]) ? 1 : 0),
    steps: (at) => [
      stepOf(at, faultAmong(at, "before a log line", ["pause", "partition"])),
      crashAfter(at, "rare-log"),
    ],
  },
];

/** Adds a crash to the steps of a phase that reached something new: at its new log line, or else right after them. */
export function withCrash(at: Situation, steps: readonly ChainStep[], trigger: string | null) {
  if (!has(at, CRASHES)) return steps;
  return [...steps, trigger === null ? crashOf(at, "variation") : crashAfter(at, trigger)];
}

/** Other patterns have many crashes and retries, so the phases with one fault favor the remaining faults. */
function weightAlone(fault: FaultName): number {
  if (faultNamed(fault).isCrash || isClientFault(fault)) return 0.5;
  return [...MAIN_FAULTS, "clock", "disk-full"].includes(fault) ? 3 : 1;
}

/** A single node has only its disk to keep what it has acknowledged. */
function diskWeight({ nodes }: Situation): number {
  return nodes.length === 1 ? 4 : 1.5;
}

function has({ faults }: Situation, wanted: readonly FaultName[]): boolean {
  return wanted.some((it) => faults.includes(it));
}

function faultsWith({ faults, nodes }: Situation, trait: "deposes" | "isAdminOperation") {
  const needsPeers = (fault: FaultName) => fault === "hand-over" || fault === "membership";
  return faults.filter((it) => faultNamed(it)[trait] && (nodes.length > 1 || !needsPeers(it)));
}

function faultAmong(at: Situation, topic: string, wanted: readonly FaultName[]): FaultName {
  const possible = wanted.filter((it) => at.faults.includes(it));
  return at.choices.pick(topic, possible, (it) => (MAIN_FAULTS.includes(it) ? 3 : 1));
}

function stepOf(at: Situation, fault: FaultName): ChainStep {
  const { choices, hasLeaders, nodes } = at;
  const type = faultNamed(fault);
  const targets = roleTargets(type, at).filter((it) => hasLeaders || !needsLeader(it));
  const target =
    nodes.length === 1 && targets.includes("one")
      ? "one"
      : choices.pick(`target of ${fault}`, targets, (it) => (it === "leader" ? 3 : 1));
  const isBrief = type.isCrash || (nodes.length === 1 && !type.onlyDegrades);
  return {
    fault,
    target,
    delayMs: choices.stream.between(100, 600),
    durationMs: isBrief ? choices.stream.between(300, 1_000) : outageMsOf(at),
    ...(type.deposes && takesOutLeader(target) && { awaitsFailover: true }),
  };
}

/** Some outages end before the other nodes notice them, and some after. */
function outageMsOf({ choices, failoverMs }: Situation): number {
  return choices.stream.between(1_000, Math.max(3_000, failoverMs));
}

/** A crash after which the node restarts at once. */
function crashOf(at: Situation, topic: string): ChainStep {
  const { delayMs, fault, target } = stepOf(at, faultAmong(at, `crash of ${topic}`, CRASHES));
  return { fault, target, delayMs, durationMs: 0 };
}

function crashAfter(at: Situation, after: string): ChainStep {
  return { ...crashOf(at, "a trigger"), target: SAME_NODE, after };
}

/** What a node did wrong while it caught up may show only when it leads, or when it starts from its own disk. */
function lagging(at: Situation): readonly ChainStep[] {
  const { choices, hasLeaders } = at;
  // A node catches up from the log after a short lag, and from a snapshot after a long one.
  // Logs often keep five to ten thousand entries for that.
  const isShort = choices.share("short lag", 0.6);
  const durationMs = isShort
    ? choices.stream.between(2_000, 3_500)
    : choices.stream.between(12_000, 18_000);
  // A paused node also keeps its clients, and has a backlog of old messages to handle while it catches up.
  const outages = OUTAGES.filter((it) => has(at, [it]));
  const topic = isShort ? "fault of a short lag" : "fault of a long lag";
  const fault = choices.pick(topic, outages, (it) => (it === "pause" ? 3 : 1));
  const lag = { fault, target: hasLeaders ? "followers" : "one", delayMs: 500, durationMs };
  const next = { target: SAME_NODE, delayMs: choices.stream.between(1_000, 2_000), durationMs: 0 };
  const leads = hasLeaders && choices.share(`leads after ${fault}`, 1 / 3);
  const promotion: ChainStep = has(at, ["hand-over"])
    ? { ...next, fault: "hand-over" }
    : { ...next, fault, target: "leader", awaitsFailover: true };
  const restarts = has(at, ["kill"]) && choices.share(`restarts after ${fault}`, 2 / 3);
  return [
    lag,
    // A second outage can interrupt the catching up.
    ...(isShort
      ? [{ ...lag, target: SAME_NODE, delayMs: choices.stream.between(500, 1_200) }]
      : []),
    ...(leads ? [promotion] : []),
    ...(restarts ? [{ ...next, fault: "kill" } as const] : []),
  ];
}

function sitesIn(at: Situation, phase: "restart" | "running"): readonly IoSite[] {
  // A call that a running node made only a few times would probably not come within a phase.
  const least = phase === "running" ? 12 : 1;
  return has(at, ["crash-point"]) ? at.sites.filter(({ calls }) => calls[phase] >= least) : [];
}

/**
 * A rename commits something, so the moment after it matters most. A kill keeps what was written but not synced, and a
 * power loss drops it. If the other nodes stayed up, they would usually repair the damage.
 */
function crashAtSite(at: Situation, phase: "restart" | "running"): ChainStep {
  const { choices, hasLeaders, nodes } = at;
  const sites = sitesIn(at, phase).map((it) => ({ ...it, name: `${it.call} ${it.file}` }));
  const topic = `${phase} with ${nodes.length}`;
  // The file that a running node syncs most often is the one that its acknowledgments depend on.
  const most = Math.max(...sites.map(({ calls }) => calls.running));
  const weightOf = ({ call, calls }: IoSite): number =>
    phase === "running" && calls.running === most ? 2 + sites.length : call === "rename" ? 3 : 1;
  const { call, file, name } = choices.pickNamed(topic, sites, weightOf);
  const site = `${topic} ${name}`;
  const isAfter = choices.share(`after ${site}`, call === "rename" ? 0.8 : 0.2);
  const isReplicated = nodes.length > 1;
  const isFailover = isReplicated && hasLeaders && choices.share(`failover at ${site}`, 0.8);
  const options = {
    file,
    at: `${isAfter ? "after" : "before"}-${call}`,
    ...((at.keepsPower || choices.share(`kill at ${site}`, isAfter ? 0.6 : 0.2)) && { by: "kill" }),
    ...(!isAfter && { stall: `${choices.stream.between(100, 500)}ms` }),
    ...(phase === "restart" && { during: isFailover ? "failover" : "start" }),
    ...(isReplicated && choices.share(`all at ${site}`, 0.8) && { with: "all" }),
  };
  const target = isFailover && phase === "restart" ? "followers" : "one";
  return { fault: "crash-point", target, options, delayMs: 200, durationMs: 0 };
}
