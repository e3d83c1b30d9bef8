// Plans the runs that look for races: short, with a steady load on a small cluster, and with stalls at code sites.

import type { Capabilities } from "../../cluster/cluster.ts";
import type { CodeSites, StallPolicy } from "../../core/plans/code-sites.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { DEFAULT_POLICY } from "../../core/plans/stepper-policy.ts";
import { logUniform } from "../../core/random.ts";
import { drawStep, isPossible, type StepTemplate } from "../../nemesis/episodes/draw.ts";
import { hasCodeSites, plannedAgent } from "../../simulator/engines.ts";
import { traitsOf } from "../../system/node-traits.ts";
import type { Choices } from "./choices.ts";
import type { ClusterHunt } from "./cluster-request.ts";
import type { PlannedPhase } from "./phases.ts";
import {
  faultsFor,
  stressedSettings,
  usualPlan,
  withGivenLoad,
  workloadsOf,
} from "./search-space.ts";

/**
 * The share of such runs in a hunt. Each costs a fraction of another run, and of a cluster's even less. A user who names faults wants those tested, and
 * one who names code or no fault wants races.
 */
const SHARES = { namedFaults: 1 / 6, alone: 3 / 4, cluster: 5 / 6, aimed: 7 / 8 } as const;
const OPERATIONS = 1_000;
const RATE = { least: 100, most: 300, inRecovery: 40 } as const;
/** Requests arrive in small groups. For a single one, a runtime such as tokio would leave its other workers asleep. */
const REQUEST_BATCH_US = 8_000;
const RECOVERY_MS = 1_000;

const BRIEF: StallPolicy = {
  at: "sync",
  isOwnCodeOnly: true,
  isBackgroundOnly: false,
  gapUs: 10_000,
  armedPercent: 25,
  skipOdds: 3,
  maxSkips: 4,
  firstRunOdds: 32,
  shortestUs: 1_600,
  longestUs: 51_000,
  budgetPercent: 60,
};
/** Otherwise the requests' own path takes most stalls. A background task can be stalled for longer, since no client waits. */
const BACKGROUND = { isBackgroundOnly: true, gapUs: 5_000, shortestUs: 13_000, longestUs: 205_000 };
const POLICIES: readonly { name: string; weight: number; policy: StallPolicy }[] = [
  { name: "sync", weight: 3, policy: BRIEF },
  { name: "lines", weight: 3, policy: { ...BRIEF, at: "line" } },
  { name: "background sync", weight: 2, policy: { ...BRIEF, ...BACKGROUND } },
  { name: "background lines", weight: 1, policy: { ...BRIEF, ...BACKGROUND, at: "line" } },
];

/** What happens again and again during a run. Times are in seconds. */
interface Event {
  readonly name: string;
  readonly step?: StepTemplate;
  readonly needsCluster?: true;
  /** Damage on disk shows only after a restart, so no later write may cover it up. */
  readonly keys?: readonly [number, number];
}
const FEW_KEYS = [1, 4] as const;
const EVENTS: readonly Event[] = [
  { name: "no fault" },
  {
    name: "a restart among stalls",
    step: { faults: ["kill", ["terminate", "power-loss"]], delay: [0.1, 0.7] },
    keys: [6, 24],
  },
  { name: "maintenance among stalls", step: { faults: ["maintenance"], delay: [0.05, 0.3] } },
  {
    name: "a change of leader among stalls",
    step: {
      faults: [["hand-over", "partition", "pause"]],
      targets: ["leader", ["followers", "one"]],
      delay: [0.1, 0.6],
      duration: [0.1, 0.5],
    },
    needsCluster: true,
  },
];
const EPISODES = 8;

export class Races {
  /** A start script can hide a program, so a run may be the first to see its sites. */
  hasSites: boolean;
  readonly #hunt: ClusterHunt;
  readonly #capabilities: Capabilities;
  readonly #usual: Plan;

  constructor(hunt: ClusterHunt, capabilities: Capabilities, usual: Plan) {
    this.#hunt = hunt;
    this.#capabilities = capabilities;
    this.#usual = usual;
    this.hasSites = usual.driver === "sim" && hasCodeSites(hunt.subject.system, usual.settings);
  }

  /** The first run is never one of these. */
  isDue(earlierRuns: number): boolean {
    const { focus, subject } = this.#hunt;
    const { availability, binary, faults, optionalFaults, overload, thresholds } = this.#usual;
    // Stalls would count against the user's limits on latency and outages.
    if (!this.hasSites || binary || availability || overload || thresholds) return false;
    const size = this.#usual.nodes.length > 1 ? "cluster" : "alone";
    const isNamed = !optionalFaults || Boolean(subject.definedFaults?.length);
    const share = focus || faults.length === 0 ? "aimed" : isNamed ? "namedFaults" : size;
    const dueAfter = (runs: number): number => Math.floor(runs * SHARES[share]);
    return dueAfter(earlierRuns) < dueAfter(earlierRuns + 1);
  }

  plan(seed: number, choices: Choices): { plan: Plan; phases: readonly PlannedPhase[] } {
    const hunt = this.#hunt;
    const event = choices.pickNamed("race event", this.#events(), (it) => (it.step ? 1 : 1.5));
    const { aimedFaults: _, ...base } = this.#basePlan(seed, event, choices);
    const spread = (low: number, high: number): number => logUniform(choices.stream, low, high);
    const [leastKeys, mostKeys] = event.keys ?? FEW_KEYS;
    const drawn = {
      workload: base.workload,
      concurrency: Math.max(2 * base.nodes.length, spread(6, 10)),
      keyCount: spread(leastKeys, mostKeys),
      rate: spread(RATE.least, RATE.most),
    };
    const load = withGivenLoad(drawn, base, hunt);
    const untilMs =
      hunt.runTimeMs ?? Math.round((1_000 * OPERATIONS) / Math.max(load.rate, RATE.least));
    const episodes = this.#episodes(event, base, choices);
    const faults = [...new Set(episodes.flatMap(({ steps }) => steps.map((it) => it.fault)))];
    const phase = { fromMs: 0, untilMs, episodes };
    const plan = {
      ...base,
      ...load,
      faults,
      optionalFaults: faults,
      phases: [phase],
      timeLimitMs: untilMs + RECOVERY_MS,
      recoveryMs: RECOVERY_MS,
      recoveryRate: RATE.inRecovery,
      extendsForFailover: false,
    };
    const told = { theme: "races", needsBurst: false, workloads: [plan.workload], choices: [] };
    return {
      plan: withSites(plan, hunt, this.#policy(event, choices)),
      phases: [{ ...phase, ...told }],
    };
  }

  /** A user who has timed the faults gets no others. */
  #events(): readonly Event[] {
    const usual = this.#usual;
    const setting = faultsFor(usual, this.#hunt.subject.system);
    return EVENTS.filter(({ needsCluster, step }) => {
      if (step === undefined) return true;
      const fits = !usual.aimedFaults && (!needsCluster || usual.nodes.length > 1);
      return fits && isPossible({ steps: [step] }, setting);
    });
  }

  #basePlan(seed: number, event: Event, choices: Choices): Plan {
    const { run, subject } = this.#hunt;
    const sizes = traitsOf(subject.system).server && subject.system.nodeCounts?.(run.settings);
    const isSmallest = sizes && !event.needsCluster && choices.share("smallest cluster", 3 / 4);
    const cluster = {
      nodeCount: run.nodeCount ?? (isSmallest ? Math.min(...sizes) : undefined),
      ...stressedSettings(this.#hunt, choices),
    };
    const { audited, workloads } = workloadsOf(
      this.#hunt,
      usualPlan(this.#hunt, this.#capabilities, cluster),
    );
    const workload = choices.pickNamed(`workload with ${event.name}`, workloads, (it) =>
      it === workloads[0] ? Math.max(1.5, workloads.length - 1) : 1,
    );
    const flags = { ...cluster, seed, workload: workload.name, audit: workload === audited };
    return usualPlan(this.#hunt, this.#capabilities, flags);
  }

  #episodes({ name, step }: Event, base: Plan, choices: Choices) {
    const setting = faultsFor(base, this.#hunt.subject.system);
    return Array.from({ length: EPISODES })
      .map(() => ({
        name,
        unitMs: 1_000,
        steps: step ? drawStep(name, step, setting, choices) : [],
      }))
      .filter(({ steps }) => steps.length > 0);
  }

  /** A library under test is often a dependency of a small server. */
  #policy(event: Event, choices: Choices): StallPolicy {
    const { name, policy } = choices.pickNamed(
      `stalls with ${event.name}`,
      POLICIES,
      (it) => it.weight,
    );
    const isOwnCodeOnly = !this.#hunt.focus && choices.share(`own code for ${name}`, 0.6);
    return { ...policy, isOwnCodeOnly };
  }
}

/** Gives a simulated plan of binaries what it needs for coverage, and for these stalls. */
export function withSites(
  plan: Plan,
  { coverage, focus, subject }: ClusterHunt,
  stalls?: StallPolicy,
): Plan {
  const { stepper } = plan;
  if (stepper === undefined || (!coverage && !stalls)) return plan;
  const agent = plannedAgent(subject.system, plan.settings);
  const sites: CodeSites = {
    ...(agent && { agent }),
    ...(focus && { focus }),
    ...(stalls && { stalls }),
  };
  if (!stalls) return { ...plan, stepper: { ...stepper, sites } };
  const { network, ...others } = stepper.policy ?? DEFAULT_POLICY;
  const policy = {
    ...others,
    // A runtime with one worker thread has nothing that could overtake a stalled task.
    threadings: [{ processors: 2, stallsAnywhere: false }],
    // Late packets would make requests overlap, and the checker would excuse their order.
    network: { ...network, tails: network.tails.slice(0, 1), requestBatchUs: REQUEST_BATCH_US },
  };
  return { ...plan, stepper: { ...stepper, policy, sites } };
}
