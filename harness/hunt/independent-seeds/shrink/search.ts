import { createHash } from "node:crypto";
import type { Schedule } from "../../../core/faults/schedule.ts";
import type { Plan } from "../../../core/plans/plan.ts";
import { random } from "../../../core/random.ts";
import { normalizePlan } from "../../../run/normalize-schedule.ts";
import { shows } from "../../fingerprint.ts";
import type { CandidateResult, CandidateRunner } from "./candidate.ts";
import type { Simulate, Simulated } from "./simulated.ts";
import { countsOf, isSmaller, sizeOf } from "./size.ts";

/** The search ends when either limit is reached. */
export interface ShrinkBudget {
  readonly runs: number;
  /** Simulated events over all runs. Unlike a time limit, this makes a plan shrink the same way on every machine. */
  readonly events: number;
  /** Whether runs are so costly that the search starts with guesses, and ends once the plan is small. Default: false. */
  readonly isFrugal?: boolean;
  /** A pass ends once it has spent both of these without substantial progress. Default: it never does. */
  readonly patience?: { readonly runs: number; readonly events: number };
}

/** The fingerprint to preserve, and the budget for the search. */
export interface SearchOptions {
  readonly fingerprint: string;
  readonly simulate: Simulate;
  readonly candidates: CandidateRunner;
  readonly budget: ShrinkBudget;
  readonly interrupt: AbortSignal | undefined;
  /** Called after each candidate. */
  readonly onRun: () => void;
}

/** One change of the current plan, with one noise seed. */
interface Candidate {
  /** The position of the change among those that are tried. */
  readonly position: number;
  readonly plan: Plan;
  readonly key: string;
}

/** The counts at the last substantial progress, which removed a node, or a tenth of the faults or operations. */
interface Milestone {
  readonly nodes: number;
  readonly faults: number;
  readonly operations: number;
}

const SUBSTANTIAL = 0.9;

/** Noise seeds are kept short because they appear in plans that people read. */
const NOISE_SEEDS = 1_000_000;

/** The smallest plan found so far that reproduces the fingerprint, and the budget spent. */
export class Search {
  readonly #options: SearchOptions;
  #plan: Plan;
  #result: CandidateResult;
  #runs: number;
  #events: number;
  #milestone: Milestone;
  /** The effort at the start of the current pass or at the last milestone, whichever was later. */
  #since = { runs: 0, events: 0 };
  /** Plans that did not reproduce it. Passes often generate the same candidates again. */
  readonly #failed = new Set<string>();
  /** How many other noise seeds to try if a candidate does not reproduce it with the current seed. */
  retries = 0;
  /** Suspends the limit on runs without progress. */
  isPatient = false;
  /** Of the latest candidate, even if it was not kept. */
  lastResult: CandidateResult;

  /** `plan` has a schedule, and its `result` has the fingerprint. `runs` counts the runs spent so far. */
  constructor(options: SearchOptions, plan: Plan, result: CandidateResult, runs: number) {
    this.#options = options;
    this.#plan = plan;
    this.#result = result;
    this.lastResult = result;
    this.#runs = runs;
    this.#events = runs * result.eventCount;
    this.#milestone = countsOf(plan);
  }

  get plan(): Plan {
    return this.#plan;
  }

  get schedule(): Schedule {
    return scheduleIn(this.#plan);
  }

  /** The result of the current plan. */
  get result(): CandidateResult {
    return this.#result;
  }

  get runs(): number {
    return this.#runs;
  }

  get events(): number {
    return this.#events;
  }

  get isOver(): boolean {
    const { budget, interrupt } = this.#options;
    return this.#runs >= budget.runs || this.#events >= budget.events || !!interrupt?.aborted;
  }

  /** A new object after each substantial progress. */
  get milestone(): Milestone {
    return this.#milestone;
  }

  /** Whether the current pass has run out of patience. */
  get isStalled(): boolean {
    const { patience } = this.#options.budget;
    if (patience === undefined || this.isPatient) return false;
    const { runs, events } = this.#since;
    return this.#runs - runs >= patience.runs && this.#events - events >= patience.events;
  }

  renewPatience(): void {
    this.#since = { runs: this.#runs, events: this.#events };
  }

  /** Simulates the current plan again, for a pass that needs its history. */
  rerun(): Promise<Simulated> {
    return this.#options.simulate(this.#plan);
  }

  /** Applies `change` to the current plan, and keeps the result if it is smaller and has the same fingerprint. */
  async try(change: Partial<Plan>): Promise<boolean> {
    return (await this.tryFirst([change])) !== null;
  }

  /**
   * Tries the changes in order until one is kept, and returns its position. Later candidates are simulated in advance,
   * but their results are used and counted only in order. The search is therefore the same with any number of cores.
   */
  async tryFirst(changes: Iterable<Partial<Plan>>): Promise<number | null> {
    const { candidates, fingerprint, onRun } = this.#options;
    const remaining = this.#candidatesOf(changes);
    const started: (readonly [Candidate, Promise<CandidateResult>])[] = [];
    const unneeded = new AbortController();
    try {
      while (!this.isOver && !this.isStalled) {
        while (started.length < candidates.lookahead) {
          const { done, value: candidate } = remaining.next();
          if (done) break;
          const running = candidates.run(candidate.plan, fingerprint, unneeded.signal);
          // An error matters only if the candidate's turn comes.
          running.catch(() => {});
          started.push([candidate, running]);
        }
        const next = started.shift();
        if (next === undefined) break;
        const [{ key, plan, position }, running] = next;
        const result = await running;
        this.lastResult = result;
        this.#runs++;
        this.#events += result.eventCount;
        const isKept = shows(result, fingerprint);
        if (isKept) this.#keep(plan, result);
        else this.#failed.add(key);
        onRun();
        if (isKept) return position;
      }
      return null;
    } finally {
      unneeded.abort(null);
    }
  }

  #keep(plan: Plan, result: CandidateResult): void {
    this.#plan = plan;
    this.#result = result;
    const counts = countsOf(plan);
    const { nodes, faults, operations } = this.#milestone;
    const isSimilar =
      counts.faults >= SUBSTANTIAL * faults && counts.operations >= SUBSTANTIAL * operations;
    if (isSimilar && counts.nodes === nodes) return;
    this.#milestone = counts;
    this.renewPatience();
  }

  /** The changes that make the plan smaller, each with the noise seeds that have not been tried for it. */
  *#candidatesOf(changes: Iterable<Partial<Plan>>): Generator<Candidate, void> {
    const size = sizeOf(this.#plan, this.schedule);
    const seen = new Set<string>();
    let position = -1;
    for (const change of changes) {
      position++;
      const plan = normalizePlan({ ...this.#plan, ...change });
      if (!isSmaller(sizeOf(plan, scheduleIn(plan)), size)) continue;
      const digest = digestOf(plan);
      for (let attempt = 0; attempt <= this.retries; attempt++) {
        const noiseSeed = attempt === 0 ? plan.noiseSeed : otherNoise(plan.noiseSeed, attempt);
        const key = `${digest} ${noiseSeed}`;
        if (this.#failed.has(key) || seen.has(key)) continue;
        seen.add(key);
        yield { position, key, plan: { ...plan, noiseSeed } };
      }
    }
  }
}

/** The alternative noise seed for retry number `attempt`. */
export function otherNoise(noiseSeed: number, attempt: number): number {
  return random(noiseSeed, "shrink", attempt).below(NOISE_SEEDS);
}

/** Covers every plan field that the search can change, except for the noise seed. */
function digestOf(plan: Plan): string {
  const { nodes, concurrency, livenessMs, timeLimitMs, schedule } = plan;
  const noise = [
    plan.latency,
    plan.lossPpm,
    plan.duplicatePpm,
    plan.reorderPpm,
    plan.diskLatencyMs,
  ];
  const text = JSON.stringify([nodes, concurrency, livenessMs, timeLimitMs, noise, schedule]);
  return createHash("sha256").update(text).digest("base64");
}

function scheduleIn({ schedule }: Plan): Schedule {
  if (schedule === null) throw new Error("Invariant broken: the plan to shrink has no schedule");
  return schedule;
}
