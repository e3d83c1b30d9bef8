import type { Context, Generator } from "./generator.ts";
import { type Slots, soonest } from "./soonest.ts";
import { type ThreadGroups, threadGroups } from "./thread-groups.ts";
import type { ThreadView } from "./thread-view.ts";

/** Runs a separate copy of `g` on each thread. A copy sees only its own thread's events. Done when all copies are. */
export function eachThread(g: Generator): Generator {
  return copies(
    { original: g, groupsOf: threadGroups((threads) => threads.map((t) => [t])) },
    null,
  );
}

interface Copying {
  readonly original: Generator;
  readonly groupsOf: (view: ThreadView) => ThreadGroups;
}

/** `slots` is null until the threads are known. */
function copies(copying: Copying, slots: Slots | null): Generator {
  const slotsIn = (context: Context): Slots => slots ?? context.threads.map(() => copying.original);
  const self: Generator = {
    next(context) {
      const { views, groupOf } = copying.groupsOf(context.view);
      const picked = context.pickFree();
      const first = picked === null ? 0 : (groupOf.get(picked) ?? 0);
      const all = {
        ask: (g: Generator, _: Context, index: number) =>
          g.next(context.within(views[index] as ThreadView)),
        rest: (left: Slots) => (left === slots ? self : copies(copying, left)),
      };
      return soonest(all, slotsIn(context), first, context);
    },
    update(context, event) {
      const { views, groupOf } = copying.groupsOf(context.view);
      const index = groupOf.get(event.thread) ?? -1;
      const all = slotsIn(context);
      const g = all[index];
      if (!g) return self;
      const updated = g.update(context.within(views[index] as ThreadView), event);
      return updated === g ? self : copies(copying, all.with(index, updated));
    },
  };
  return self;
}
