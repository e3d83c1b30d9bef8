import { FaultlineError, HarnessError, messageOf, UsageError } from "../../core/errors.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import type { Plan } from "../../core/plans/plan.ts";
import type { Seed } from "../../core/random.ts";
import type { Clock } from "../../core/time/clock.ts";
import type { NotTested } from "../../core/verdicts/not-tested.ts";
import type { Activity } from "../../simulator/simulator.ts";
import { lostRun, type RunSummary } from "../run-summary.ts";
import { Tally } from "../tally.ts";
import { nondeterminismHint } from "./determinism.ts";
import { withinSeedLimit } from "./seed-limit.ts";

/** A worker that simulates plans one at a time, outside the calling thread. */
export interface HuntWorker {
  activity?(): Activity | undefined;
  /**
   * Queues a plan for simulation. Rejects on a worker exit or protocol error, and the worker is then discarded.
   * Rejects with a FaultlineError, which ends the hunt, if the system cannot be simulated.
   */
  run(plan: Plan): Promise<RunSummary>;
  stop(): void;
}

export interface HuntOptions {
  readonly planOf: (seed: Seed) => Plan;
  readonly firstSeed: Seed;
  /** Null: run until the time limit. */
  readonly seedCount: number | null;
  /** Null: run until all seeds are done. */
  readonly timeLimitMs: number | null;
  readonly seedTimeoutMs?: number | undefined;
  readonly jobs: number;
  /** Whether to keep searching for other violations after the first one. */
  readonly keepGoing: boolean;
  /** After the first violation, try this many more seeds for a simpler run of the same group. Default: 32. */
  readonly extraSeeds?: number;
  /** Whether each worker gets its next seed before it has finished one. Default: true. */
  readonly queuesSeeds?: boolean;
  readonly startWorker: () => HuntWorker;
  readonly clock: Clock;
  readonly interrupt: AbortSignal;
  /** Receives the tally, which is updated as the hunt progresses. */
  readonly onStart?: (tally: Tally) => void;
  /** Called as soon as a run shows a new group, or only the first unless the hunt keeps going. The result may name a simpler run. */
  readonly onFind?: ((find: Find) => void) | undefined;
}

/** A violation and its plan. For each group, the run with the fewest faults is kept, then the lowest seed. */
export interface Find {
  readonly fingerprint: string;
  readonly group: string;
  readonly plan: Plan;
  readonly run: RunSummary;
}

export interface HuntResult {
  readonly tally: Tally;
  /** Sorted by seed. */
  readonly finds: readonly Find[];
  readonly elapsedMs: number;
  /** What the engines of the system's servers cannot show. */
  readonly limits: readonly NotTested[];
}

const EXTRA_SEEDS = 32;

/** One in this many seeds is simulated twice to check determinism, because a finding must be reproducible. */
const DETERMINISM_CHECK_EVERY = 64;

/**
 * Searches for violations by simulating many seeds on `jobs` workers. Stops at the first violation, when the seeds or
 * the time run out, or on an interrupt. Seeds in progress are finished, so the first finding does not depend on which
 * worker was faster. A run that crashes two workers counts as unknown, and the hunt
 * continues with a new worker.
 * @throws HarnessError if a seed that was simulated twice gave two different runs. The hunt stops in that case.
 */
export async function hunt(options: HuntOptions): Promise<HuntResult> {
  const { clock } = options;
  const startedNs = clock.now();
  const search = new Search(options, startedNs);
  options.onStart?.(search.tally);
  await search.run();
  if (search.failure !== null) throw search.failure;
  return {
    tally: search.tally,
    finds: search.finds,
    limits: [...search.limits.values()],
    elapsedMs: (clock.now() - startedNs) / NS_PER_MS,
  };
}

/** Holds a worker, which is replaced if it fails. */
interface WorkerSlot {
  worker: HuntWorker | null;
}

class Search {
  readonly tally = new Tally();
  /** Set if the system cannot be simulated, or if a seed was not deterministic, which makes all findings unreliable. */
  failure: FaultlineError | null = null;
  /** By message. */
  readonly limits = new Map<string, NotTested>();
  readonly #options: HuntOptions;
  readonly #startedNs: number;
  /** The simplest run of each group. */
  readonly #finds = new Map<string, Find>();
  /** All violations, unless the hunt keeps going. */
  readonly #early: Find[] = [];
  #first: Find | null = null;
  #startedCount = 0;

  constructor(options: HuntOptions, startedNs: number) {
    this.#options = options;
    this.#startedNs = startedNs;
  }

  get finds(): readonly Find[] {
    if (this.#options.keepGoing)
      return [...this.#finds.values()].sort((a, b) => a.plan.seed - b.plan.seed);
    // A fast worker may have started later seeds before the first violation was known.
    const rivals = this.#early.filter(
      ({ group, plan }) => group === this.#first?.group && plan.seed <= this.#lastSeed,
    );
    return rivals.sort((a, b) => (isSimpler(a, b) ? -1 : 1)).slice(0, 1);
  }

  async run(): Promise<void> {
    const slots = Array.from({ length: this.#options.jobs }, (): WorkerSlot => ({ worker: null }));
    const queued = this.#options.queuesSeeds === false ? [] : slots;
    await Promise.all([...slots, ...queued].map((slot) => this.#takeSeeds(slot)));
    for (const { worker } of slots) worker?.stop();
  }

  async #takeSeeds(slot: WorkerSlot): Promise<void> {
    for (let seed = this.#nextSeed(); seed !== null; seed = this.#nextSeed()) {
      const plan = this.#options.planOf(seed);
      const run = await this.#runIn(slot, plan);
      for (const limit of run.limits ?? []) this.limits.set(limit.message, limit);
      // State that a mock keeps between runs would make the verdicts of all later seeds wrong.
      const checksMocks = plan.mockFaults !== undefined && seed === this.#options.firstSeed;
      if (checksMocks || seed % DETERMINISM_CHECK_EVERY === 0)
        this.#compare(plan, run, await this.#runIn(slot, plan));
      this.#add(plan, run);
    }
  }

  /** A failed worker also loses its queued run. Each run is retried alone to find out which one caused the failure. */
  async #runIn(slot: WorkerSlot, plan: Plan): Promise<RunSummary> {
    slot.worker ??= this.#options.startWorker();
    const { worker } = slot;
    try {
      return await this.#run(worker, plan);
    } catch (thrown) {
      worker.stop();
      if (slot.worker === worker) slot.worker = null;
      if (thrown instanceof FaultlineError) this.failure ??= inSeed(thrown, plan);
      if (this.failure !== null) return lostRun(messageOf(thrown));
      return this.#runAlone(plan);
    }
  }

  async #runAlone(plan: Plan): Promise<RunSummary> {
    const worker = this.#options.startWorker();
    try {
      return await this.#run(worker, plan);
    } catch (thrown) {
      return lostRun(messageOf(thrown));
    } finally {
      worker.stop();
    }
  }

  #nextSeed(): Seed | null {
    const { clock, firstSeed, interrupt, keepGoing, seedCount, timeLimitMs } = this.#options;
    const elapsedMs = (clock.now() - this.#startedNs) / NS_PER_MS;
    if (this.failure !== null) return null;
    if (interrupt.aborted) return null;
    if (seedCount !== null && this.#startedCount >= seedCount) return null;
    if (timeLimitMs !== null && elapsedMs >= timeLimitMs) return null;
    const seed = firstSeed + this.#startedCount;
    if (!keepGoing && seed > this.#lastSeed) return null;
    this.#startedCount++;
    return seed;
  }

  #run(worker: HuntWorker, plan: Plan): Promise<RunSummary> {
    const { clock, seedTimeoutMs } = this.#options;
    return withinSeedLimit(worker.run(plan), worker, clock, seedTimeoutMs);
  }

  /** A run without a hash did not finish, and the reason has already been reported. */
  #compare(plan: Plan, { hash: first }: RunSummary, { hash: second }: RunSummary): void {
    if (first === null || second === null || first === second) return;
    this.failure ??= new HarnessError(
      `Seed ${plan.seed} is not deterministic: the first run had hash ${first}, the second ${second}`,
      {
        hint: nondeterminismHint(plan),
      },
    );
  }

  #add(plan: Plan, run: RunSummary): void {
    this.tally.add(plan.seed, run);
    const { fingerprint } = run;
    if (fingerprint === null) return;
    const group = run.group ?? fingerprint;
    const find = { fingerprint, group, plan, run };
    const isFirst = this.#first === null;
    if (this.#first === null || plan.seed < this.#first.plan.seed) this.#first = find;
    if (!this.#options.keepGoing) this.#early.push(find);
    const known = this.#finds.get(group);
    if (!known && (isFirst || this.#options.keepGoing)) this.#options.onFind?.(find);
    if (!known || isSimpler(find, known)) this.#finds.set(group, find);
  }

  /** Later seeds are not started, so that the result does not depend on the speed of each worker. */
  get #lastSeed(): Seed {
    const { extraSeeds = EXTRA_SEEDS } = this.#options;
    return this.#first === null ? Number.POSITIVE_INFINITY : this.#first.plan.seed + extraSeeds;
  }
}

function inSeed(
  { exitCode, hint = "", message }: FaultlineError,
  { reproduce }: Plan,
): FaultlineError {
  const facts = { hint: `${hint} To repeat this run: ${reproduce}`.trim() };
  return new (exitCode === 254 ? UsageError : HarnessError)(message, facts);
}

function isSimpler(a: Find, b: Find): boolean {
  const fewer = a.run.faultCount - b.run.faultCount;
  return fewer < 0 || (fewer === 0 && a.plan.seed < b.plan.seed);
}
