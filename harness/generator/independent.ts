import { UsageError } from "../core/errors.ts";
import type { Json } from "../core/values/json.ts";
import { checkCount } from "./arguments.ts";
import { nothing, pendingUntilEvent } from "./emit.ts";
import { followedBy } from "./followed-by.ts";
import type { Context, Generator, Next, ThreadId } from "./generator.ts";
import { type Slots, soonest } from "./soonest.ts";
import { type ThreadGroups, threadGroups } from "./thread-groups.ts";
import type { ThreadView } from "./thread-view.ts";
import { mapOps } from "./transform.ts";

/** Returns the n-th key, or null if there are no more. Must be pure. */
export type Keys = (n: number) => Json | null;

/** After this many consecutive keys without an operation, assume that there will never be one. */
const MAX_EMPTY_KEYS = 10_000;

/** Runs `generatorOf(key)` for one key after another. Sets `key` on every operation. */
export function independentSequential(
  keys: Keys,
  generatorOf: (key: Json) => Generator,
): Generator {
  return inSequence({ keys, generatorOf }, nothing, 0);
}

/**
 * Divides the client workers into groups of `threadsPerKey`. Each group runs `generatorOf(key)` for its own key, then
 * moves on to the next unused key. Sets `key` on every operation. Done when there are no more keys.
 *
 * Throws UsageError when polled if the number of workers is not a multiple of `threadsPerKey`.
 */
export function independentConcurrent(
  threadsPerKey: number,
  keys: Keys,
  generatorOf: (key: Json) => Generator,
): Generator {
  checkCount("independentConcurrent", threadsPerKey, 1);
  const groupsOf = threadGroups((threads) => divide(threads, threadsPerKey));
  return inGroups({ keys, generatorOf, groupsOf }, null);
}

interface KeySource {
  readonly keys: Keys;
  readonly generatorOf: (key: Json) => Generator;
}

interface Grouping extends KeySource {
  readonly groupsOf: (view: ThreadView) => ThreadGroups;
}

interface Progress {
  /** Each group's generator for its current key. */
  readonly slots: Slots;
  /** The index of the next unused key. */
  readonly nextKey: number;
}

interface PollResult {
  readonly next: Next;
  /** The generator that produced `next`: either the original one or that of a later key. */
  readonly asked: Generator;
  readonly nextKey: number;
}

function inSequence(source: KeySource, current: Generator, nextKey: number): Generator {
  const self: Generator = {
    next(context) {
      const result = pollOrMoveOn(source, current, nextKey, context);
      const { next, nextKey: following } = result;
      if (next.kind === "done") return next;
      if (next.kind === "pending" && next.rest === current && following === nextKey)
        return followedBy(next, self);
      return followedBy(next, inSequence(source, next.rest, following));
    },
    update(context, event) {
      const updated = current.update(context, event);
      return updated === current ? self : inSequence(source, updated, nextKey);
    },
  };
  return self;
}

/** `progress` is null until the threads are known. */
function inGroups(grouping: Grouping, progress: Progress | null): Generator {
  const { groupsOf } = grouping;
  const self: Generator = {
    next(context) {
      const { views, groupOf } = groupsOf(context.view);
      const start = progress ?? firstKeys(grouping, views.length);
      let { nextKey } = start;
      const picked = context.pickFree();
      const first = picked === null ? 0 : (groupOf.get(picked) ?? 0);
      const movedOn = new Map<number, Generator>();
      const all = {
        ask: (g: Generator, _: Context, group: number): Next => {
          const seen = context.within(views[group] as ThreadView);
          if (seen.freeCount === 0) return pendingUntilEvent(g);
          const result = pollOrMoveOn(grouping, g, nextKey, seen);
          nextKey = result.nextKey;
          if (result.asked !== g) movedOn.set(group, result.asked);
          return result.next;
        },
        // A group whose offer was not chosen keeps its state, except that it keeps any new key it moved to.
        rest: (left: Slots) => {
          const slots = left.map((g, group) =>
            g === start.slots[group] ? (movedOn.get(group) ?? g) : g,
          );
          return inGroups(grouping, { slots, nextKey });
        },
      };
      return soonest(all, start.slots, first, context);
    },
    update(context, event) {
      const { views, groupOf } = groupsOf(context.view);
      const group = groupOf.get(event.thread) ?? -1;
      const { slots, nextKey } = progress ?? firstKeys(grouping, views.length);
      const g = slots[group];
      if (!g) return self;
      const updated = g.update(context.within(views[group] as ThreadView), event);
      return updated === g
        ? self
        : inGroups(grouping, { slots: slots.with(group, updated), nextKey });
    },
  };
  return self;
}

function divide(threads: readonly ThreadId[], threadsPerKey: number): readonly ThreadId[][] {
  const workers = threads.filter((thread) => typeof thread === "number");
  const groupCount = Math.floor(workers.length / threadsPerKey);
  if (groupCount === 0 || workers.length % threadsPerKey !== 0)
    throw new UsageError(
      `independentConcurrent: ${workers.length} client workers cannot be divided into groups of ${threadsPerKey}`,
      { hint: `Set the concurrency to a multiple of ${threadsPerKey}.` },
    );
  return Array.from({ length: groupCount }, (_, group) =>
    workers.slice(group * threadsPerKey, (group + 1) * threadsPerKey),
  );
}

function firstKeys(source: KeySource, groupCount: number): Progress {
  const slots: Generator[] = [];
  while (slots.length < groupCount) {
    const key = source.keys(slots.length);
    if (key === null) break;
    slots.push(forKey(key, source.generatorOf(key)));
  }
  const nextKey = slots.length;
  const idle = Array.from({ length: groupCount - nextKey }, () => null);
  return { slots: [...slots, ...idle], nextKey };
}

/** Polls `g`. While the result is done, moves on to the next key's generator. */
function pollOrMoveOn(
  source: KeySource,
  g: Generator,
  firstKey: number,
  context: Context,
): PollResult {
  let asked = g;
  let nextKey = firstKey;
  for (let emptyCount = 0; emptyCount <= MAX_EMPTY_KEYS; emptyCount++) {
    const next = asked.next(context);
    const key = next.kind === "done" ? source.keys(nextKey) : null;
    if (key === null) return { next, asked, nextKey };
    nextKey++;
    asked = forKey(key, source.generatorOf(key));
  }
  throw new UsageError(`independent: ${MAX_EMPTY_KEYS} keys in a row had no operations`, {
    hint: "Each key's generator is done immediately, and the keys never run out. Check both functions.",
  });
}

/** `g` receives events regardless of their key, because an outer generator may have changed it. */
function forKey(key: Json, g: Generator): Generator {
  return mapOps((op) => ({ ...op, key }), g);
}
