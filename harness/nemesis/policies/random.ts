import { MAINTENANCE_GAP_MS } from "../../core/faults/maintenance.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import { random } from "../../core/random.ts";
import type { Fault } from "../fault.ts";
import { inject, type Policy } from "../scheduler/policy.ts";
import type { PolicyOptions } from "./policy-options.ts";
import type { Round } from "./rounds.ts";

type Options = Pick<PolicyOptions, "intervalMs" | "seed">;

/** The delay between one admin operation and the next, in thousandths of an interval. */
const SOON = [20, 150] as const;
const LATER = [200, 800] as const;

/** Runs admin operations at random times, independently of faults. Half of them closely follow the previous one. */
export function adminOperations(fault: Fault<string>, { intervalMs, seed }: Options): Policy {
  const from = (n: number): Policy => ({
    next(_, [last]) {
      const stream = random(seed, fault.name, "act", n);
      const [low, high] = stream.chance(1, 2) ? SOON : LATER;
      const atNs = (last?.dueNs ?? 0) + stream.between(low * intervalMs, high * intervalMs) * 1_000;
      const value = { target: stream.pick(fault.targets) };
      return inject({ fault, value, atNs, healAt: () => null }, from(n + 1));
    },
  });
  return from(0);
}

/** Runs each maintenance operation in turn, or those that the fault's aims name. */
export function maintenanceInTurn(fault: Fault<string>, { intervalMs, seed }: Options): Policy {
  const { aims = [], operations = [], targets } = fault;
  const turns = (aims.length > 0 ? aims : [{}]).flatMap(({ options, target }) =>
    (options?.operation ? [options.operation] : operations).map((operation) => ({
      operation,
      target,
    })),
  );
  const from = (n: number): Policy => ({
    next(_, [last]) {
      const round = random(seed, fault.name, "round", Math.floor(n / turns.length)).shuffle(turns);
      const stream = random(seed, fault.name, "act", n);
      const { operation = "", target = stream.pick(targets) } = round[n % turns.length] ?? {};
      const gapMs = MAINTENANCE_GAP_MS + stream.between(0, Math.ceil(intervalMs / 4));
      const atNs = (last?.dueNs ?? 0) + gapMs * NS_PER_MS;
      const value = { target, options: { operation } };
      return inject({ fault, value, atNs, healAt: () => null }, from(n + 1));
    },
  });
  return from(0);
}

/**
 * The times of a lane's n-th fault in a Jepsen-style schedule. The first fault starts immediately. Each fault, and each
 * gap between faults, lasts a random time of up to two intervals. A fault lasts at least a tenth of an interval.
 */
export function flipFlop(lane: string, { intervalMs, seed }: Options, n: number): Round {
  const stream = random(seed, lane, "flip-flop");
  const randomNs = (leastMs = 0): number =>
    Math.max(leastMs, stream.below(2 * intervalMs)) * NS_PER_MS;
  const shortestMs = Math.ceil(intervalMs / 10);
  let startNs = 0;
  for (let earlier = 0; earlier < n; earlier++) startNs += randomNs(shortestMs) + randomNs();
  const stopNs = startNs + randomNs(shortestMs);
  return { startNs, stopNs, latestNs: stopNs, flapNs: null };
}
