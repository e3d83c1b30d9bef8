import type { Boot } from "../../core/faults/machine-effects.ts";
import type { StepperPolicy } from "../../core/plans/stepper-policy.ts";
import { deriveSeed, drawBelow, type Seed } from "../../core/random.ts";

/** @param powerLosses how many the machine has had. */
export function chooseBoot(policy: StepperPolicy["boot"], seed: Seed, powerLosses: number): Boot {
  const below = (purpose: string, bound: number): number =>
    drawBelow(deriveSeed(seed, purpose), powerLosses, bound);
  return {
    uptimeMs:
      powerLosses === 0
        ? policy.leastFirstUptimeMs + below("uptime", policy.firstUptimeSpreadMs)
        : policy.leastUptimeMs + below("uptime", policy.uptimeSpreadMs),
    repeatsProcessIds: below("process ids", policy.sameProcessIdsOdds) === 0,
  };
}
