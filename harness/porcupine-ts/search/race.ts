import type { Shortage } from "../budget.ts";
import type { CheckDeadline } from "../timeline.ts";
import type { DepthFirst } from "./depth-first.ts";
import type { Steps } from "./steps.ts";
import type { Layout } from "./window.ts";
import { WindowSet, type WindowSetOutcome } from "./window-set.ts";

export interface SearchLimits {
  readonly deadline: number;
  readonly memoryBytes: number;
  readonly now: () => number;
  /** Called during the long passes that prepare the search. May throw. */
  readonly checkDeadline?: CheckDeadline;
  /** Prune states that later reads rule out. This is faster, but makes `stuck` and `states` less informative. */
  readonly looksAhead: boolean;
  /** Operation numbers of the compare-and-sets to treat as unconditional writes. */
  readonly asWrites?: ReadonlySet<number>;
  /** Depth-first steps to run before the window set search starts. Default: four per operation. */
  readonly headStart?: number;
  /** The window set's initial limit on configurations. Default: depends on the history's concurrency. */
  readonly firstWidth?: number;
  readonly onTick?: (placed: number, total: number, configurations: number) => void;
}

export interface RaceResult {
  readonly result: "ok" | "illegal" | "unknown";
  readonly shortage?: Shortage;
  /** If ok: the operations in a legal order, with `~k` for a pending operation of class k. */
  readonly trail: readonly number[];
  readonly configurations: number;
  readonly bytes: number;
  /** The number of operations, in return order, that were linearized; all of them if ok. */
  readonly rank: number;
  /** If illegal: operations called after this position are not involved in the violation. */
  readonly horizon: number;
  /** The states that were possible before the return at `rank`. */
  readonly states: ReadonlySet<number>;
}

/** Steps between clock readings. With large states, a single step can take a millisecond. */
const STEPS_PER_TICK = 16;

/** Window set turns per depth-first turn. Depth-first search rarely succeeds once its head start is over. */
const WINDOW_SET_TURNS = 4;

/** Up to this many open operations, all configurations fit. With more, the search starts with a narrow beam. */
const FEW_OPEN = 20;
const WIDTH_FOR_FEW = 4_096;
const WIDTH_FOR_MANY = 32;

/** The factor by which the width grows when the window set search restarts after an inconclusive pass. */
const WIDER = 4;

/** Interleaves the depth-first search and the window set search, and returns the first result. */
export class Race {
  readonly #layout: Layout<unknown>;
  readonly #steps: Steps<unknown>;
  readonly #depthFirst: DepthFirst;
  readonly #limits: SearchLimits;
  #windowSet: WindowSet | null = null;
  #run: Generator<void, WindowSetOutcome> | null = null;
  #width: number;
  #earlierConfigurations = 0;

  constructor(
    layout: Layout<unknown>,
    steps: Steps<unknown>,
    depthFirst: DepthFirst,
    limits: SearchLimits,
  ) {
    this.#layout = layout;
    this.#steps = steps;
    this.#depthFirst = depthFirst;
    this.#limits = limits;
    this.#width =
      limits.firstWidth ?? (layout.slotCount <= FEW_OPEN ? WIDTH_FOR_FEW : WIDTH_FOR_MANY);
  }

  /** @param withWindowSet enables the window set search, which works only for registers. */
  run(withWindowSet: boolean): RaceResult {
    const { now, deadline, headStart = 4 * this.#layout.members.length } = this.#limits;
    let isDepthFirstFull = false;
    for (let steps = 0; ; steps += STEPS_PER_TICK) {
      // With a negative head start, the window set search goes first.
      const isFirst = steps === 0 && headStart < 0;
      if (!isDepthFirstFull && !isFirst) {
        const progress = this.#depthFirst.run(STEPS_PER_TICK);
        if (progress === "ok" || progress === "illegal") return this.#byDepthFirst(progress);
        isDepthFirstFull = progress === "full";
      }
      if (withWindowSet && (isDepthFirstFull || steps >= headStart)) {
        const outcome = this.#runWindowSet();
        if (outcome?.result === "full") withWindowSet = false;
        else if (outcome) return this.#byWindowSet(outcome);
      }
      if (isDepthFirstFull && !withWindowSet) return this.#unknown("memory");
      this.#reportProgress();
      if (now() > deadline) return this.#unknown("time");
    }
  }

  /** Runs one turn of the window set search. Returns null if it has not finished. */
  #runWindowSet(): WindowSetOutcome | null {
    for (let step = 0; step < WINDOW_SET_TURNS * STEPS_PER_TICK; step++) {
      this.#run ??= this.#start();
      const { done, value } = this.#run.next();
      if (!done) continue;
      if (value.result !== "dropped") return value;
      this.#earlierConfigurations += this.#windowSet?.configurations ?? 0;
      this.#width *= WIDER;
      this.#run = null;
    }
    return null;
  }

  #start(): Generator<void, WindowSetOutcome> {
    const memoryBytes = this.#limits.memoryBytes / 2;
    this.#windowSet = new WindowSet(this.#layout, this.#steps, this.#width, memoryBytes);
    return this.#windowSet.run();
  }

  #byDepthFirst(result: "ok" | "illegal"): RaceResult {
    const { furthest, statesAtFurthest, horizon, trail } = this.#depthFirst;
    const rank = result === "ok" ? this.#layout.members.length : furthest;
    return { result, trail, rank, horizon, states: statesAtFurthest, ...this.#costs() };
  }

  #byWindowSet({ result, trail }: WindowSetOutcome): RaceResult {
    const { byReturn, returnAt } = this.#layout;
    const { rank: stuckAt = 0, states = new Set<number>() } = this.#windowSet ?? {};
    const isOk = result === "ok";
    const rank = isOk ? byReturn.length : stuckAt;
    const horizon = returnAt[byReturn[rank] ?? -1] ?? -1;
    return { result: isOk ? "ok" : "illegal", trail, rank, horizon, states, ...this.#costs() };
  }

  #unknown(shortage: Shortage): RaceResult {
    const { furthest, statesAtFurthest } = this.#depthFirst;
    const windowSet = this.#windowSet;
    const isWindowSetAhead = windowSet !== null && windowSet.rank > furthest;
    return {
      result: "unknown",
      shortage,
      trail: [],
      rank: isWindowSetAhead ? windowSet.rank : Math.max(0, furthest),
      horizon: -1,
      states: isWindowSetAhead ? windowSet.states : statesAtFurthest,
      ...this.#costs(),
    };
  }

  #costs() {
    const { configurations, bytes } = this.#depthFirst;
    return {
      configurations:
        configurations + this.#earlierConfigurations + (this.#windowSet?.configurations ?? 0),
      bytes: bytes + this.#steps.bytes + (this.#windowSet?.bytes ?? 0),
    };
  }

  #reportProgress(): void {
    const placed = Math.max(this.#depthFirst.furthest, this.#windowSet?.rank ?? 0);
    this.#limits.onTick?.(placed, this.#layout.members.length, this.#costs().configurations);
  }
}
