import { assertNever } from "../../../harness/core/assert.ts";
import type { Random } from "../../../harness/core/random.ts";
import type { Key } from "../../kit/building-blocks/transaction-operations.ts";
import type { ReferenceBug } from "./bugs.ts";
import type { Committed, View } from "./committed.ts";
import type { ReadVisibility } from "./levels.ts";

/** A view can omit commits only from among this many most recent ones. */
const RECENT = 12;

export interface ViewOptions {
  readonly session: string;
  readonly sight: ReadVisibility;
  /** Whether the view must include everything that the session saw before. */
  readonly keepsSession: boolean;
  readonly bugs: ReadonlySet<ReferenceBug>;
}

/** Samples a new transaction's view: half of the time all commits, otherwise a stale view that its level allows. */
export function sampleView(committed: Committed, options: ViewOptions, rng: Random): View {
  const { bugs, sight } = options;
  const isFresh = rng.chance(1, 2);
  switch (sight) {
    case "uncommitted":
    case "latest":
      return committed.everything;
    case "now":
      if (bugs.has("stale-snapshot") && !isFresh) return olderView(committed, options, rng);
      return committed.everything;
    case "prefix":
      return isFresh ? committed.everything : olderView(committed, options, rng);
    case "atomic":
    case "causal":
      return isFresh ? committed.everything : viewWithout(committed, options, rng);
    default:
      return assertNever(sight);
  }
}

function olderView(committed: Committed, options: ViewOptions, rng: Random): View {
  const least = options.keepsSession ? committed.seenBy(options.session) : 0;
  const upTo = Math.max(0, least, committed.count - rng.between(1, RECENT));
  return { upTo, hidden: new Set() };
}

/** A view without one recent commit and the commits that depend on it. */
function viewWithout(committed: Committed, options: ViewOptions, rng: Random): View {
  const all = committed.everything;
  if (all.upTo === 0) return all;
  const first = Math.max(1, all.upTo - rng.below(RECENT));
  const hidden = dependentsOf(first, committed, options);
  const own = [...hidden].some((number) => committed.at(number).session === options.session);
  return own && options.keepsSession ? all : { ...all, hidden };
}

/**
 * The commits that must be hidden along with `first`. Later writers of the same keys are hidden, because versions are
 * seen in order. Under causal visibility, so are readers of hidden commits and later commits of their sessions.
 */
function dependentsOf(
  first: number,
  committed: Committed,
  { bugs, sight }: ViewOptions,
): ReadonlySet<number> {
  const hidden = new Set<number>();
  const keys = new Set<Key>();
  const sessions = new Set<string>();
  const seesCauses = sight === "causal";
  const followsReads = seesCauses && !bugs.has("forgotten-reads");
  for (let number = first; number <= committed.count; number++) {
    const { readFrom, session, writes } = committed.at(number);
    const isHidden =
      number === first ||
      writes.some(({ key }) => keys.has(key)) ||
      (seesCauses && sessions.has(session)) ||
      (followsReads && readFrom.some((source) => hidden.has(source)));
    if (!isHidden) continue;
    hidden.add(number);
    sessions.add(session);
    for (const { key } of writes) keys.add(key);
  }
  return hidden;
}
