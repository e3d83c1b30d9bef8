import { inTime } from "../budget.ts";
import { type Decision, decideBySearch, decideFast, type Part, type Subject } from "../decide.ts";
import type { Operation } from "../operation.ts";
import { NEVER } from "../timeline.ts";
import { Closure, type LooseSet } from "./closure.ts";
import type { Effort } from "./effort.ts";
import { ModelShrinker } from "./model-shrinker.ts";

export interface Minimum<State> extends LooseSet {
  /** True if no further operation can be removed. */
  readonly exhausted: boolean;
  /** Where the search gets stuck, allowing for the omitted operations. Absent if those have no effect. */
  readonly deadEnd?: Decision<State>;
}

/** An illegal subset. `core` is the subset without the operations that were added as possible writers. */
interface Selection extends LooseSet {
  readonly core: readonly number[];
}

/** A fast path checks this many operations in the time of one search step. */
const MEMBERS_PER_STEP = 64;
const LONGEST_SUFFIX = 200;
/** Computing the closure of a selection takes quadratic time. */
const MOST_MEMBERS = 5_000;
const MEMORY_BYTES = 64 * 1024 * 1024;

/**
 * Shrinks a counterexample by delta debugging (Zeller and Hildebrandt, "Simplifying and isolating failure-inducing
 * input", 2002): removes ever smaller chunks while the rest stays illegal. {@link Closure} decides what can be removed
 * for registers, and {@link ModelShrinker} for other models.
 */
export function minimize<State, Input, Output>(
  subject: Subject<State, Input, Output>,
  { key, members: all }: Part,
  first: Decision<State>,
  effort: Effort,
): Minimum<State> {
  if (subject.model.register === undefined && first.algorithm === "search")
    return minimizeByModel(new ModelShrinker(subject, all, first, effort), effort);
  const decideAgain = ({ members, loose }: LooseSet): Decision<State> => {
    const part = { key, members: Int32Array.from(members) };
    const { budget } = effort;
    const share = { budget, deadline: 0, memoryBytes: MEMORY_BYTES, asWrites: loose };
    effort.spend(1 + members.length / MEMBERS_PER_STEP);
    const tryFast = () => decideFast(subject, part.members);
    const decision = loose.size === 0 ? inTime(tryFast) : null;
    return decision ?? decideBySearch(subject, part, share);
  };
  const relevant = first.relevant ?? all;
  const isLate = () => effort.isSpent;
  const { current: initial, close } = start(subject, relevant, first, decideAgain, isLate);
  let current = initial;
  if (first.algorithm === "queue") return { ...current, exhausted: true };
  if (first.algorithm === "alternation" && current.members.length > MOST_MEMBERS)
    return { ...current, exhausted: false };
  const exhausted = leaveOutChunks(current.core, effort, (rest) => {
    const candidate = close(rest, current.members.length - 1);
    if (candidate === null || decideAgain(candidate).result !== "illegal") return null;
    current = candidate;
    return candidate.core;
  });
  return { ...current, exhausted };
}

/** Shrinks a counterexample using only the model's `step` function. */
function minimizeByModel<State, Input, Output>(
  shrinker: ModelShrinker<State, Input, Output>,
  effort: Effort,
): Minimum<State> {
  let { members } = shrinker;
  const exhausted = leaveOutChunks(members, effort, (rest) => {
    if (!shrinker.isIllegal(rest)) return null;
    members = rest;
    return rest;
  });
  members = shrinker.fewerThan(members) ?? members;
  const deadEnd = shrinker.deadEnd(members);
  return {
    members,
    loose: new Set(),
    exhausted: exhausted && !effort.isSpent,
    ...(deadEnd && { deadEnd }),
  };
}

/**
 * Removes chunks of operations, halving the chunk size down to 1, until nothing more can be removed.
 * @param shrink returns the new counterexample if `rest` is still illegal, or null otherwise.
 * @returns false if the budget ran out first.
 */
function leaveOutChunks(
  all: readonly number[],
  effort: Effort,
  shrink: (rest: readonly number[]) => readonly number[] | null,
): boolean {
  let current = all;
  for (let chunk = Math.ceil(current.length / 2); ; ) {
    let shrunk = false;
    for (let from = 0; from < current.length; ) {
      if (effort.isSpent) return false;
      const rest = current.filter((_, i) => i < from || i >= from + chunk);
      const smaller = shrink(rest);
      if (smaller === null) from += chunk;
      else {
        current = smaller;
        shrunk = true;
      }
    }
    if (chunk > 1) chunk = Math.ceil(chunk / 2);
    else if (!shrunk) return true;
  }
}

/** Picks the initial selection and closure function. Prefers a short suffix of the history, if one is illegal. */
function start<State, Input, Output>(
  subject: Subject<State, Input, Output>,
  relevant: Int32Array,
  first: Decision<State>,
  decide: (candidate: LooseSet) => Decision<State>,
  isLate: () => boolean,
): { readonly current: Selection; readonly close: Close } {
  const { conflicting } = first;
  const strictly = closer(subject, relevant, first);
  const { register } = subject.model;
  if (register && first.algorithm === "alternation") {
    // Two operations that conflict here may become legal once other operations on the same values are added.
    const closed = strictly(conflicting);
    const isIllegal = closed !== null && decide(closed).result === "illegal";
    return { current: isIllegal ? closed : selection([...relevant]), close: strictly };
  }
  // The other fast paths return self-contained counterexamples.
  if (first.algorithm !== "search") return { current: selection(conflicting), close: strictly };
  const closes = [strictly];
  if (register && conflicting.length > LONGEST_SUFFIX) {
    const closure = new Closure(register, subject.operations, subject.timeline, relevant);
    closes.push((kept, limit) => {
      const around = closure.aroundLoosely(kept, limit ?? relevant.length);
      return around && { ...around, core: kept };
    });
  }
  for (const close of closes) {
    for (const suffix of suffixes(subject, first)) {
      if (isLate()) break;
      const current = close(suffix, LONGEST_SUFFIX);
      if (current && decide(current).result === "illegal") return { current, close };
    }
  }
  return { current: strictly(conflicting) ?? selection(conflicting), close: strictly };
}

function selection(members: readonly number[]): Selection {
  return { members, core: members, loose: new Set() };
}

/**
 * For each of the last writes, yields the write and the operations called after it returned. The cause of a violation
 * is usually recent. Reads that overlap the write are omitted, as they would need all earlier writers.
 */
function* suffixes<State, Input, Output>(
  { model, operations, timeline: { callAt, returnAt } }: Subject<State, Input, Output>,
  { conflicting }: Decision<State>,
): Generator<readonly number[]> {
  const { register } = model;
  if (!register) return;
  for (let i = conflicting.length - 1; i >= 0 && i >= conflicting.length - LONGEST_SUFFIX; i--) {
    const write = conflicting[i] as number;
    const { input, output } = operations[write] as Operation<Input, Output>;
    if (returnAt[write] === NEVER || register.action(input, output).kind !== "write") continue;
    const since = returnAt[write] as number;
    yield [write, ...conflicting.slice(i + 1).filter((one) => (callAt[one] as number) > since)];
  }
}

/** Returns null if more than `limit` operations are needed. */
type Close = (kept: readonly number[], limit?: number) => Selection | null;

/** Returns a function that extends a selection so that it is illegal only if the full history is. */
function closer<State, Input, Output>(
  { model, operations, timeline }: Subject<State, Input, Output>,
  members: Int32Array,
  { conflicting }: Decision<State>,
): Close {
  // A counterexample from the queue fast path cannot be split.
  if (!model.register) return () => selection(conflicting);
  const closure = new Closure(model.register, operations, timeline, members);
  return (kept, limit) => {
    const members = closure.around(kept, limit);
    return members && selection(members);
  };
}
