import type { NodeId } from "../../../harness/core/ids.ts";
import type { PeerMessageOf } from "./messages.ts";
import type { Quorum } from "./node.ts";
import type { Rounds } from "./rounds.ts";
import { compareStamps } from "./stamps.ts";
import { type Key, learned, type State } from "./values.ts";

/** One node's state of a key. */
export interface Copy {
  readonly node: NodeId;
  readonly state: State | null;
}

export interface QuorumReadOptions {
  readonly key: Key;
  readonly timeoutMs: number;
  /** Called when `r` copies have arrived. */
  onQuorum(copies: readonly Copy[]): void;
  /** Called for each copy that arrives after the quorum. */
  onLate?(copy: Copy): void;
  /** Called if fewer than `r` copies arrive in time. */
  onFailure(): void;
}

export type FetchRounds = Rounds<PeerMessageOf<"fetched">["state"]>;

/** Reads a key from its home nodes. With sloppy quorums, fallback nodes replace those that do not respond. */
export function readQuorum(quorum: Quorum, rounds: FetchRounds, options: QuorumReadOptions): void {
  const { env, placement, settings } = quorum;
  const { key, timeoutMs } = options;
  const copies: Copy[] = [];
  const fallbackAtMs = env.clock.monotonic() + timeoutMs / 2;
  rounds.begin({
    targets: placement.homesOf(key),
    timeoutMs,
    bodyFor: () => ({ type: "fetch", key }),
    onResponse: (node, raw) => {
      const state = raw === null ? null : quorum.values.read(raw);
      copies.push({ node, state });
      if (copies.length === settings.r) options.onQuorum([...copies]);
      else if (copies.length > settings.r) options.onLate?.({ node, state });
    },
    onRetry: (missing, round) => {
      // A fallback node may not have the key, so give a slow home node some time first.
      const isLost = env.clock.monotonic() >= fallbackAtMs;
      if (settings.sloppy && isLost && copies.length < settings.r)
        round.add(placement.fallbacksOf(key).slice(0, missing.length));
    },
    onEnd: () => {
      if (copies.length < settings.r) options.onFailure();
    },
  });
}

/** The merge of all copies. */
export function mergeOf({ bugs, values }: Quorum, copies: readonly Copy[]): State | null {
  if (bugs.has("first-reply-wins")) return copies[0]?.state ?? null;
  let merged: State | null = null;
  for (const { state } of copies) if (state !== null) merged = learned(values, merged, state);
  return merged;
}

/** The number of copies that have the newest timestamp. */
export function holdersOf({ values }: Quorum, copies: readonly Copy[], newest: State): number {
  if (values.kind !== "stamped") return 0;
  const stamp = values.stampOf(newest);
  return copies.filter(
    ({ state }) => state !== null && compareStamps(values.stampOf(state), stamp) === 0,
  ).length;
}
