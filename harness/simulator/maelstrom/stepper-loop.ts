import { setImmediate as nextImmediate } from "node:timers/promises";
import { runInVirtualTime } from "../engine/virtual-time.ts";
import type { World } from "../engine/world.ts";
import type { Simulation } from "../nodejs/sim-process.ts";

/** After this much real time, yield to the real event loop, so that signals such as Ctrl-C are handled. */
const BATCH_MS = 200;

/** Runs a simulation that has steppers but no Node.js programs, and so needs no patches of Node.js. */
export class StepperLoop implements Simulation {
  readonly world: World;
  #failure: { readonly error: unknown } | null = null;
  #suspension: (() => Promise<void>) | null = null;
  #yieldAtMs = 0;

  constructor(world: World) {
    this.world = world;
  }

  fail(error: unknown): void {
    this.#failure ??= { error };
  }

  /** An event is the turn of at most one stepper, so it suspends at most once. */
  suspendFor(work: () => Promise<void>, rest?: () => void): void {
    this.#suspension = async () => {
      await work();
      rest?.();
      this.#assertNoFailure();
    };
  }

  /** @throws what `work` throws, or the first error of {@link StepperLoop.fail}. */
  run<T>(work: () => Promise<T>): Promise<T> {
    return runInVirtualTime(this.world, work(), () => this.#afterEvent());
  }

  #afterEvent(): Promise<void> | null {
    this.#assertNoFailure();
    const suspension = this.#suspension;
    this.#suspension = null;
    if (suspension) return suspension();
    if (performance.now() < this.#yieldAtMs) return null;
    this.#yieldAtMs = performance.now() + BATCH_MS;
    return nextImmediate();
  }

  #assertNoFailure(): void {
    if (this.#failure) throw this.#failure.error;
  }
}
