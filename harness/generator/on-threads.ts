import { UsageError } from "../core/errors.ts";
import type { TimeNs } from "../core/ids.ts";
import { followedBy } from "./followed-by.ts";
import type { Context, Generator, GeneratorEvent, Next, ThreadId } from "./generator.ts";
import { agreeOn, type ThreadBits } from "./thread-bits.ts";
import { threadGroups } from "./thread-groups.ts";
import type { ThreadView } from "./thread-view.ts";

/**
 * Restricts `g` to the threads for which `accepts` is true. `g` sees only those threads and their events.
 *
 * Throws UsageError when polled if `g` is not done and no thread matches.
 */
export function onThreads(accepts: (thread: ThreadId) => boolean, g: Generator): Generator {
  return restricted("onThreads", accepts, g);
}

/** Like `onThreads`, but `g` also sees the events of this lane. */
export function onThreadsWatching(
  lane: string,
  accepts: (thread: ThreadId) => boolean,
  g: Generator,
): Generator {
  return restricted("onThreads", accepts, g, lane);
}

/** Restricts `g` to the client workers. */
export function clients(g: Generator): Generator {
  return restricted("clients", (thread) => typeof thread === "number", g);
}

/** Restricts `g` to the nemesis lanes. */
export function nemesis(g: Generator): Generator {
  return restricted("nemesis", (thread) => typeof thread === "string", g);
}

/** Restricts `g` to the nemesis lane with this name. */
export function onLane(name: string, g: Generator): Generator {
  return restricted(`onLane '${name}'`, (thread) => thread === name, g);
}

function restricted(
  name: string,
  accepts: (thread: ThreadId) => boolean,
  g: Generator,
  watched?: string,
): Generator {
  const groupsOf = threadGroups((threads) => [threads.filter(accepts)]);
  let known: readonly [outer: ThreadView, inner: ThreadView] | null = null;
  const viewIn = (outer: ThreadView): ThreadView => {
    if (known?.[0] !== outer) known = [outer, groupsOf(outer).views[0] ?? outer];
    return known[1];
  };
  return new Restricted({ name, viewIn, watched }, g);
}

interface Restriction {
  readonly name: string;
  readonly watched: string | undefined;
  readonly viewIn: (view: ThreadView) => ThreadView;
}

/** A cached poll result for lanes, and the conditions under which it is valid. */
interface CachedResult {
  readonly next: Next;
  readonly view: ThreadView;
  readonly free: ThreadBits;
  readonly from: TimeNs;
  readonly until: TimeNs;
}

class Restricted implements Generator {
  readonly #restriction: Restriction;
  readonly #g: Generator;
  #cached: CachedResult | null = null;

  constructor(restriction: Restriction, g: Generator) {
    this.#restriction = restriction;
    this.#g = g;
  }

  next(context: Context): Next {
    const view = this.#restriction.viewIn(context.view);
    const known = this.#cached;
    if (known !== null && isValidFor(known, context, view)) return known.next;
    const next = this.#poll(context, view);
    this.#cache(next, context, view);
    return next;
  }

  update(context: Context, event: GeneratorEvent): Generator {
    const view = this.#restriction.viewIn(context.view);
    if (!view.has(event.thread) && event.thread !== this.#restriction.watched) return this;
    const updated = this.#g.update(context.within(view), event);
    return updated === this.#g ? this : new Restricted(this.#restriction, updated);
  }

  #poll(context: Context, view: ThreadView): Next {
    const next = this.#g.next(context.within(view));
    if (next.kind === "done") return next;
    if (view.threads.length === 0) throw noThreadError(this.#restriction.name, context.threads);
    const isSame = next.rest === this.#g;
    return followedBy(next, isSame ? this : new Restricted(this.#restriction, next.rest));
  }

  /**
   * Lanes are idle most of the time but are polled on every event, so cache their results. A lane's generator depends
   * only on the time and on which lanes are free. Client generators also depend on processes and the worker choice.
   */
  #cache(next: Next, context: Context, view: ThreadView): void {
    if (next.kind === "done" || next.standsUntil === undefined) return;
    if (view.hasWorkers || next.standsUntil <= context.time) return;
    const { freeBits: free, time: from } = context;
    this.#cached = { next, view, free, from, until: next.standsUntil };
  }
}

function isValidFor(
  { view, free, from, until }: CachedResult,
  context: Context,
  requested: ThreadView,
): boolean {
  if (view !== requested || context.time < from || context.time >= until) return false;
  return agreeOn(view.bits, free, context.freeBits);
}

function noThreadError(name: string, threads: readonly ThreadId[]): UsageError {
  return new UsageError(`${name}: no matching thread to run operations on`, {
    hint: `The available threads are: ${threads.join(", ") || "none"}.`,
  });
}
