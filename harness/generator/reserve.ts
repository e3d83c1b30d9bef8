import { UsageError } from "../core/errors.ts";
import { checkCount } from "./arguments.ts";
import type { Context, Generator, Next, ThreadId } from "./generator.ts";
import { type Slots, soonest } from "./soonest.ts";
import { type ThreadGroups, threadGroups } from "./thread-groups.ts";
import type { ThreadView } from "./thread-view.ts";

/**
 * Reserves `count` threads for each generator in order, and gives the remaining threads to `rest`. Each generator sees
 * only its own threads and their events. Done when all are done.
 *
 * Throws UsageError when polled if more threads are reserved than exist.
 */
export function reserve(
  shares: readonly (readonly [count: number, g: Generator])[],
  rest: Generator,
): Generator {
  for (const [count] of shares) checkCount("reserve", count, 1);
  const counts = shares.map(([count]) => count);
  const groupsOf = threadGroups((threads) => allocate(counts, threads));
  return reserved(groupsOf, [...shares.map(([, g]) => g), rest]);
}

function allocate(counts: readonly number[], threads: readonly ThreadId[]) {
  const needed = counts.reduce((sum, count) => sum + count, 0);
  if (needed > threads.length)
    throw new UsageError(
      `reserve: ${needed} threads are reserved, but only ${threads.length} exist`,
      {
        hint: "Raise the concurrency, or reserve fewer threads.",
      },
    );
  let position = 0;
  const groups = counts.map((count) => {
    position += count;
    return threads.slice(position - count, position);
  });
  return [...groups, threads.slice(position)];
}

function reserved(groupsOf: (view: ThreadView) => ThreadGroups, slots: Slots): Generator {
  const self: Generator = {
    next(context) {
      const { views, groupOf } = groupsOf(context.view);
      const picked = context.pickFree();
      // Poll the owner of a random free thread first, so each generator's share matches its free threads.
      const first = picked === null ? 0 : (groupOf.get(picked) ?? 0);
      const all = {
        ask: (g: Generator, _: Context, group: number) =>
          pollGroup(g, context.within(views[group] as ThreadView)),
        rest: (left: Slots) => (left === slots ? self : reserved(groupsOf, left)),
      };
      return soonest(all, slots, first, context);
    },
    update(context, event) {
      const { views, groupOf } = groupsOf(context.view);
      const group = groupOf.get(event.thread) ?? -1;
      const g = slots[group];
      if (!g) return self;
      const updated = g.update(context.within(views[group] as ThreadView), event);
      return updated === g ? self : reserved(groupsOf, slots.with(group, updated));
    },
  };
  return self;
}

function pollGroup(g: Generator, context: Context): Next {
  const next = g.next(context);
  if (context.threads.length > 0 || next.kind === "done") return next;
  throw new UsageError(
    "reserve: all threads are reserved, so none is left for the default generator",
    {
      hint: "Raise the concurrency, reserve fewer threads, or pass `nothing` as the default generator.",
    },
  );
}
