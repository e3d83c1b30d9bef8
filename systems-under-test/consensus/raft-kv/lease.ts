import type { Leadership } from "./leadership.ts";
import type { RaftSettings } from "./settings.ts";
import { configurationOf, type Raft } from "./state.ts";

/** Each of two clocks with millisecond resolution can be off by up to 1 ms. */
const RESOLUTION_MS = 2;

/**
 * Whether no other node can have become leader (Raft dissertation, section 6.4.1). After hearing from the leader or
 * starting up, a follower refuses votes for one election timeout on its own clock. The lease therefore counts from when
 * the leader sent the heartbeats, not from when the responses arrived.
 */
export function hasLease(raft: Raft, leadership: Leadership): boolean {
  const { bugs, env, settings } = raft;
  if (!settings.leaseReads || leadership.leaseForfeited) return false;
  const nowMs = env.clock.monotonic();
  const configuration = configurationOf(raft);
  if (bugs.has("lease-without-drift-bound")) {
    const heardAtMs = leadership.majorityHeardAtMs(configuration, nowMs);
    return nowMs - heardAtMs < settings.electionTimeoutMs;
  }
  return nowMs - leadership.majorityFollowsSinceMs(configuration) < leaseMs(settings);
}

/** The lease duration on the leader's clock, assuming that it runs slow and the followers' clocks run fast. */
export function leaseMs({ electionTimeoutMs, maxClockDriftPpm }: RaftSettings): number {
  const drift = maxClockDriftPpm / 1_000_000;
  return Math.floor((electionTimeoutMs * (1 - drift)) / (1 + drift)) - RESOLUTION_MS;
}
