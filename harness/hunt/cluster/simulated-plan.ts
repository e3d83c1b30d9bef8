// What only the simulator can vary or afford: the delays of messages and turns, and the comparison of replicas.

import type { Plan } from "../../core/plans/plan.ts";
import { inBatches } from "../../core/plans/stepper-policy.ts";
import { USUAL_FAILOVER_MS } from "../../nemesis/episodes/timing.ts";
import type { Outline } from "./clients.ts";
import { firstStartCrashes } from "./first-start.ts";
import type { RunKind } from "./kinds.ts";
import { withSites } from "./races.ts";
import { hasLimits } from "./search-space.ts";
import type { Knowledge } from "./store.ts";

/** A longer delay makes requests time out. */
const MOST_LATENCY_MS = 20;
/** The time between two turns of a node that works in batches. */
const GRID = { inFailovers: 1 / 50, mostMs: 12 } as const;
/**
 * After dropped packets, TCP's backoff keeps a node away for up to as long again. It then misses the next election of
 * a chain, in which its old messages would do most harm.
 */
const HELD_PACKETS_SHARE = 3 / 4;

export function simulated(plan: Plan, kind: RunKind, outline: Outline, knowledge: Knowledge): Plan {
  const {
    hunt,
    loads: { choices },
  } = outline;
  const { audit } = plan;
  const restarts = choices.share(`audit restarts in ${kind.name}`, kind.restarts ?? 1);
  return {
    ...withSites(hunt.fixed.latency === undefined ? withDelays(plan, kind, outline) : plan, hunt),
    ...(restarts && firstStartCrashes(plan, hunt, knowledge)),
    ...(choices.share("held packets", HELD_PACKETS_SHARE) && { holdsPackets: true }),
    ...(audit && {
      audit: { ...audit, betweenEpisodes: true, ...(!restarts && { followsRestart: true }) },
    }),
  };
}

/** Computing takes no virtual time, so only these delays leave work half done when a fault comes. */
function withDelays(plan: Plan, kind: RunKind, { failoverMs, hunt, loads }: Outline): Plan {
  const [{ stepper }, { choices }] = [plan, loads];
  const msOf = (share: number, mostMs: number): number =>
    Math.min(mostMs, Math.max(1, Math.round(share * (failoverMs ?? USUAL_FAILOVER_MS / 4))));
  // On slow links, a long lag would time out before it had its writes.
  const meanMs = msOf(
    kind.lag ? 0 : choices.pick("latency", [0, 1 / 150, 1 / 30]),
    MOST_LATENCY_MS,
  );
  const drawn = choices.pick("latency distribution", ["uniform", "exponential"] as const);
  const latency = { meanMs, kind: hunt.fixed.latencyDist ? hunt.run.latencyDist : drawn };
  const hasBatches = choices.share(`batches in ${kind.name}`, kind.batches ?? 0);
  if (!stepper?.policy || !hasBatches || hasLimits(plan)) return { ...plan, latency };
  const policy = inBatches(stepper.policy, 1_000 * msOf(GRID.inFailovers, GRID.mostMs));
  return { ...plan, latency, stepper: { ...stepper, policy } };
}
