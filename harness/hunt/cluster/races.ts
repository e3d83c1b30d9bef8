// The load and the stalls of the runs that look for races.

import type { CodeSites, StallPolicy } from "../../core/plans/code-sites.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { DEFAULT_POLICY } from "../../core/plans/stepper-policy.ts";
import { logUniform } from "../../core/random.ts";
import { plannedAgent } from "../../simulator/engines.ts";
import type { Choices } from "./choices.ts";
import type { ClusterHunt } from "./cluster-request.ts";
import type { RunKind } from "./kinds.ts";
import { withGivenLoad } from "./search-space.ts";

export const WITHOUT_STALLS = "runs without stalls";
const OPERATIONS = 1_000;
const RATE = { least: 100, most: 300, inRecovery: 40 } as const;
/** Requests arrive in small groups. For a single one, a runtime such as tokio would leave its other workers asleep. */
const REQUEST_BATCH_US = 8_000;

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

/** Gives a plan a steady load on a few keys, and stalls. Its episodes repeat until the load is over. */
export function withRaces(
  { aimedFaults: _, ...base }: Plan,
  { keys = [1, 1], name }: RunKind,
  hunt: ClusterHunt,
  choices: Choices,
): Plan {
  const { stream } = choices;
  const drawn = {
    workload: base.workload,
    concurrency: Math.max(2 * base.nodes.length, logUniform(stream, 6, 10)),
    keyCount: logUniform(stream, ...keys),
    rate: logUniform(stream, RATE.least, RATE.most),
  };
  const load = withGivenLoad(drawn, base, hunt);
  const untilMs =
    hunt.runTimeMs ?? Math.round((1_000 * OPERATIONS) / Math.max(load.rate, RATE.least));
  const plan = {
    ...base,
    ...load,
    phases: (base.phases ?? []).map((it) => ({ ...it, untilMs })),
    timeLimitMs: untilMs + base.recoveryMs,
    recoveryRate: RATE.inRecovery,
  };
  // Many programs have no background task, so that such a run would have no stalls.
  const idleRuns = choices.countOf(WITHOUT_STALLS, name);
  const stalls = choices.pickNamed(`stalls in ${name}`, POLICIES, ({ policy, weight }) =>
    policy.isBackgroundOnly ? weight / (1 + idleRuns) : weight,
  );
  // A library under test is often a dependency of a small server.
  const isOwnCodeOnly = !hunt.focus && choices.share(`own code for ${stalls.name}`, 0.6);
  return withSites(plan, hunt, { ...stalls.policy, isOwnCodeOnly });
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
