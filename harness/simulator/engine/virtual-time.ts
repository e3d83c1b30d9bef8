import type { World } from "./world.ts";

/** After this many stops, yield to the real event loop, so that timers and signals such as Ctrl-C are handled. */
const STOPS_PER_YIELD = 4_096;

/** Calling `then` on this schedules a microtask at half the cost of `queueMicrotask`. */
const SETTLED = Promise.resolve();
/** Captured before `guardRealWorld` wraps it, because it is called after every stop. */
const { nextTick } = process;

/**
 * Runs the simulation until `work` settles, and returns its result.
 *
 * After an event that may have settled a promise, all continuations of that promise must run before the next event.
 * Otherwise the next event comes too early, and the run is plausible and repeatable but wrong. No fixed number of
 * awaits is enough for every promise chain. Node runs its next-tick queue, then all microtasks, and only then the
 * next-tick queue again. A tick requested *from inside a microtask* therefore runs when no microtask is left, whereas a
 * tick requested from another tick would run before them.
 * @param afterEvent can return real work, during which virtual time stands still.
 * @throws whatever `work` or an event throws, and an error if `work` is still pending when no events remain.
 */
export function runInVirtualTime<T>(
  world: World,
  work: Promise<T>,
  afterEvent?: () => Promise<void> | null,
): Promise<T> {
  return new Promise<T>((resolve, reject) => {
    let isOver = false;
    let stops = 0;
    const end = (): void => {
      isOver = true;
    };
    work.then(end, end);
    const drainThenResume = (): void => {
      if (++stops % STOPS_PER_YIELD === 0) setImmediate(resume);
      else void SETTLED.then(requestTick);
    };
    const requestTick = (): void => nextTick(resume);
    const resume = (): void => {
      try {
        while (!isOver) {
          if (!world.step())
            throw new Error(
              "deadlock: the simulation is still waiting, but no events are scheduled",
            );
          const wait = afterEvent?.();
          if (!world.takeWoke() && !wait) continue;
          if (wait) wait.then(drainThenResume, reject);
          else drainThenResume();
          return;
        }
        resolve(work);
      } catch (thrown) {
        reject(thrown);
      }
    };
    drainThenResume();
  });
}
