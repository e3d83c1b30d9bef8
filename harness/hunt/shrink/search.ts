import { FaultlineError } from "../../core/errors.ts";
import type { Plan } from "../../core/plan.ts";
import { random } from "../../core/random.ts";
import type { Schedule } from "../../core/schedule.ts";
import { normalizePlan } from "../../run/normalize-schedule.ts";
import type { Simulate, Simulated } from "./simulated.ts";
import { isSmaller, sizeOf } from "./size.ts";

/** The search ends when either limit is reached. */
export interface ShrinkBudget {
  readonly runs: number;
  /** Simulated events over all runs. Unlike a time limit, this makes a plan shrink the same way on every machine. */
  readonly events: number;
}

/** The fingerprint to preserve, and the budget for the search. */
export interface SearchOptions {
  readonly fingerprint: string;
  readonly simulate: Simulate;
  readonly budget: ShrinkBudget;
}

/** Noise seeds are kept short because they appear in plans that people read. */
const NOISE_SEEDS = 1_000_000;

/** The smallest plan found so far that reproduces the fingerprint, and the budget spent. */
export class Search {
  readonly #options: SearchOptions;
  #plan: Plan;
  #run: Simulated;
  #runs: number;
  #events: number;
  /** Plans that did not reproduce it. Passes often generate the same candidates again. */
  readonly #failed = new Set<string>();
  /** How many other noise seeds to try if a candidate does not reproduce it with the current seed. */
  retries = 0;

  /** `plan` has a schedule and produced `run`, which has the fingerprint. `runs` counts the runs spent so far. */
  constructor(options: SearchOptions, plan: Plan, run: Simulated, runs: number) {
    this.#options = options;
    this.#plan = plan;
    this.#run = run;
    this.#runs = runs;
    this.#events = runs * run.eventCount;
  }

  get plan(): Plan {
    return this.#plan;
  }

  get schedule(): Schedule {
    return scheduleIn(this.#plan);
  }

  /** The simulated run of the current plan. */
  get run(): Simulated {
    return this.#run;
  }

  get runs(): number {
    return this.#runs;
  }

  get isOver(): boolean {
    const { runs, events } = this.#options.budget;
    return this.#runs >= runs || this.#events >= events;
  }

  get size(): readonly number[] {
    return sizeOf(this.#plan, this.schedule);
  }

  /** Applies `change` to the current plan, and keeps the result if it is smaller and has the same fingerprint. */
  async try(change: Partial<Plan>): Promise<boolean> {
    const candidate = normalizePlan({ ...this.#plan, ...change });
    if (!isSmaller(sizeOf(candidate, scheduleIn(candidate)), this.size)) return false;
    const { noiseSeed } = this.#plan;
    for (let attempt = 0; attempt <= this.retries && !this.isOver; attempt++) {
      const seed = attempt === 0 ? noiseSeed : otherNoise(noiseSeed, attempt);
      const plan = { ...candidate, noiseSeed: seed };
      const key = keyOf(plan);
      if (this.#failed.has(key)) continue;
      const run = await this.#simulate(plan);
      if (run?.fingerprint !== this.#options.fingerprint) {
        this.#failed.add(key);
        continue;
      }
      this.#plan = plan;
      this.#run = run;
      return true;
    }
    return false;
  }

  /** Returns null if the system rejects the plan, for example because its settings need more nodes. */
  async #simulate(plan: Plan): Promise<Simulated | null> {
    this.#runs++;
    try {
      const run = await this.#options.simulate(plan);
      this.#events += run.eventCount;
      return run;
    } catch (thrown) {
      if (thrown instanceof FaultlineError) return null;
      throw thrown;
    }
  }
}

/** The alternative noise seed for retry number `attempt`. */
export function otherNoise(noiseSeed: number, attempt: number): number {
  return random(noiseSeed, "shrink", attempt).below(NOISE_SEEDS);
}

/** A cache key that covers every plan field that the search can change. */
function keyOf(plan: Plan): string {
  const { nodes, concurrency, livenessMs, timeLimitMs, noiseSeed, schedule } = plan;
  const { latency, lossPpm, duplicatePpm, reorderPpm } = plan;
  const noise = [latency, lossPpm, duplicatePpm, reorderPpm, noiseSeed];
  return JSON.stringify([nodes, concurrency, livenessMs, timeLimitMs, noise, schedule]);
}

function scheduleIn({ schedule }: Plan): Schedule {
  if (schedule === null) throw new Error("Invariant broken: the plan to shrink has no schedule");
  return schedule;
}
