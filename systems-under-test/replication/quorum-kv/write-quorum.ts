import type { NodeId } from "../../../harness/core/ids.ts";
import type { Quorum } from "./node.ts";
import type { Replica } from "./replica.ts";
import type { Rounds } from "./rounds.ts";
import type { Stamp } from "./stamps.ts";
import type { Key, State } from "./values.ts";

export interface QuorumWriteOptions {
  readonly key: Key;
  readonly state: State;
  /** Whether it is a client's new write. */
  readonly fresh: boolean;
  readonly timeoutMs: number;
  /** Called when the state is durable on `w` nodes. */
  onQuorum(): void;
  /** Called when a replica has a newer timestamp. Return true to abandon this write. */
  onNewer?(newest: Stamp): boolean;
  /** Called if fewer than `w` nodes acknowledge in time. The write may still take effect. */
  onFailure(): void;
}

export type ReplicateRounds = Rounds<Stamp | null>;

/**
 * Writes a state to the home nodes of its key. This node keeps a hint for each unreachable home node. With sloppy
 * quorums, a fallback node keeps the hint instead and counts toward the quorum.
 */
export function writeQuorum(
  quorum: Quorum,
  { rounds, replica }: { rounds: ReplicateRounds; replica: Replica },
  options: QuorumWriteOptions,
): void {
  const { bugs, placement, settings } = quorum;
  const { key, state, fresh, timeoutMs } = options;
  const homes = placement.homesOf(key);
  /** Maps each fallback node to the home node that it replaces. */
  const standIns = new Map<NodeId, NodeId>();
  /** Maps each home node to the node whose acknowledgment counted for it. */
  const counted = new Map<NodeId, NodeId>();
  /** A late home node and its fallback count as one copy, because the fallback discards its hint after the handoff. */
  const countsFor = (from: NodeId): boolean => {
    const home = standIns.get(from) ?? from;
    const first = counted.get(home) ?? from;
    counted.set(home, first);
    return first === from;
  };
  let acks = 0;
  const count = (more: number): void => {
    const before = acks;
    acks += more;
    if (before < settings.w && acks >= settings.w) options.onQuorum();
  };
  rounds.begin({
    targets: homes,
    timeoutMs,
    bodyFor: (target) => ({
      type: "replicate",
      key,
      state,
      fresh,
      hintFor: standIns.get(target) ?? null,
    }),
    onResponse: (from, newest, round) => {
      if (newest !== null && acks < settings.w && options.onNewer?.(newest)) round.abandon();
      else if (countsFor(from)) count(1);
    },
    onRetry: (missing, round) => {
      if (acks >= settings.w) return;
      const lost = missing.filter((node) => homes.includes(node));
      if (bugs.has("hint-counts-as-write")) {
        for (const home of lost) replica.keepHint(home, key, state);
        count(lost.length);
      }
      if (settings.sloppy) round.add(chooseStandIns(placement.fallbacksOf(key), lost, standIns));
    },
    onEnd: (missing) => {
      for (const home of homes) {
        const isKept = [...standIns].some(
          ([node, lost]) => lost === home && !missing.includes(node),
        );
        if (missing.includes(home) && !isKept) replica.keepHint(home, key, state);
      }
      if (acks < settings.w) options.onFailure();
    },
  });
}

/** Assigns an unused fallback node to each unreachable home node, while fallbacks remain. */
function chooseStandIns(
  fallbacks: readonly NodeId[],
  lost: readonly NodeId[],
  standIns: Map<NodeId, NodeId>,
): readonly NodeId[] {
  const covered = new Set(standIns.values());
  const free = fallbacks.filter((node) => !standIns.has(node));
  const chosen: NodeId[] = [];
  for (const home of lost) {
    const standIn = covered.has(home) ? undefined : free.shift();
    if (standIn === undefined) continue;
    standIns.set(standIn, home);
    chosen.push(standIn);
  }
  return chosen;
}
