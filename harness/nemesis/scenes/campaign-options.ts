import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import type { Seed } from "../../core/random.ts";
import type { SceneFault } from "./casting.ts";

export interface CampaignFault extends SceneFault {
  /** The operations that start and stop it, on the lane of its name. */
  readonly start: string;
  readonly stop: string;
}

export interface CampaignOptions {
  readonly seed: Seed;
  /** About so long lies between two faults of one kind. */
  readonly intervalMs: number;
  /** Nothing is begun later; what is in place then is for others to cure. */
  readonly endMs: number;
  readonly faults: readonly CampaignFault[];
  /** Whether some nodes are no members, or members change or are lost meanwhile; left out: all nodes are members. */
  readonly membersChange?: boolean;
  /** So long clients may wait to be served when a leader is lost; left out: an election of a second. */
  readonly failoverMs?: number | undefined;
  /** So long nodes may stay out after a scene, though clients are served; left out: no time. */
  readonly rejoinMs?: number | undefined;
  /** Whether transactions span nodes of which each has data that no other has; left out: they are replicas. */
  readonly isSharded?: boolean | undefined;
  /** Kinds of operation that any fault may stop; left out: none. */
  readonly mayStop?: ((f: string) => boolean) | undefined;
}

const ELECTION_MS = 1_000;

/** A fraction of the interval; a millisecond at least. */
export function partOfIntervalNs({ intervalMs }: CampaignOptions, fraction: number): TimeNs {
  return Math.max(1, Math.round(fraction * intervalMs)) * NS_PER_MS;
}

export function failoverNs({ failoverMs = ELECTION_MS }: CampaignOptions): TimeNs {
  return failoverMs * NS_PER_MS;
}
