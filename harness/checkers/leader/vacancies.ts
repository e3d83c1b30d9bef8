import { NS_PER_MS, roundedMs, type TimeNs } from "../../core/ids.ts";
import type { Answer, Leadership } from "./leaderships.ts";

/** The time with no observed leader and with two leaders, between the first and last observed leaderships. */
export interface Vacancies {
  readonly longestWithoutLeaderMs: number;
  readonly withoutLeaderMs: number;
  readonly twoLeadersMs: number;
}

/** A longer gap between requests, such as the settling period, does not count as time without a leader. */
const LONGEST_PAUSE_NS = 1_000 * NS_PER_MS;

/** @param leaderships ordered by their start. */
export function vacanciesIn(
  leaderships: readonly Leadership[],
  responses: readonly Answer[],
): Vacancies {
  let longestNs = 0;
  let withoutNs = 0;
  let twoNs = 0;
  let untilNs = leaderships[0]?.first.time ?? 0;
  for (const { first, last } of leaderships) {
    const endNs = Math.max(first.time, last.time);
    const gapNs = Math.max(0, first.time - untilNs) - unobservedNs(untilNs, first.time, responses);
    longestNs = Math.max(longestNs, gapNs);
    withoutNs += gapNs;
    twoNs += Math.max(0, Math.min(untilNs, endNs) - first.time);
    untilNs = Math.max(untilNs, endNs);
  }
  return {
    longestWithoutLeaderMs: roundedMs(longestNs),
    withoutLeaderMs: roundedMs(withoutNs),
    twoLeadersMs: roundedMs(twoNs),
  };
}

/** The part of this interval in which clients sent no requests. */
function unobservedNs(fromNs: TimeNs, toNs: TimeNs, responses: readonly Answer[]): number {
  let lastNs = fromNs;
  let unobserved = 0;
  for (const { invoke } of responses) {
    if (invoke.time <= fromNs || invoke.time > toNs) continue;
    const pauseNs = invoke.time - lastNs;
    if (pauseNs > LONGEST_PAUSE_NS) unobserved += pauseNs;
    lastNs = invoke.time;
  }
  return unobserved;
}
