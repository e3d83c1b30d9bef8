import { PAUSE } from "../../nemesis/episodes/catalog/steps.ts";
import { hasTrait } from "../../nemesis/faults/registry.ts";
import type { Observation } from "./observe.ts";

/** This covers most of a default hunt. The number doubles each time that the same fault is blamed. */
const FIRST_REST_RUNS = 3;
/** The wait for one simulated node is cheap, and without its crashes there would be little left to test. */
const CHEAP_REST_RUNS = 2;

/**
 * A stuck run waits a minute and injects nothing more. To find anything else, the next runs must leave out the fault
 * that caused it. The next hunt starts with all faults again, because the bug may have been fixed.
 */
export class RestingFaults {
  readonly #injections = new Map<string, number>();
  readonly #rests = new Map<string, { readonly runs: number; readonly untilRun: number }>();
  #runs = 0;

  get names(): readonly string[] {
    return [...this.#rests].flatMap(([name, { untilRun }]) => (untilRun > this.#runs ? name : []));
  }

  learn({ faults, stuckAfter = [], unhealed }: Observation, isCheap = false): void {
    this.#runs++;
    for (const { fault } of faults)
      this.#injections.set(fault, (this.#injections.get(fault) ?? 0) + 1);
    // Of an episode's faults, the likeliest cause is the one that the system has survived least often.
    const survivals = (fault: string): number =>
      (this.#injections.get(fault) ?? 0) - stuckAfter.filter((it) => it === fault).length;
    // A slow disk or link only widens the window for the crash after which a node does not start.
    const isBystander = (fault: string): number =>
      Number(
        (unhealed.length > 0 && hasTrait(fault, "onlyDegrades")) ||
          (isCheap && fault !== "power-loss"),
      );
    const [blamed] = stuckAfter.toSorted(
      (a, b) => isBystander(a) - isBystander(b) || survivals(a) - survivals(b),
    );
    if (blamed === undefined) return;
    const doubled = 2 * (this.#rests.get(blamed)?.runs ?? FIRST_REST_RUNS / 2);
    const runs = isCheap ? CHEAP_REST_RUNS : doubled;
    // Episodes use a freeze if they cannot have a pause, with the same effect.
    for (const fault of PAUSE.some((it) => it === blamed) ? PAUSE : [blamed])
      this.#rests.set(fault, { runs, untilRun: this.#runs + runs });
  }

  /** The faults that do not rest, or all of them if none would be left. */
  without<T extends string>(faults: readonly T[]): readonly T[] {
    const { names } = this;
    const others = faults.filter((it) => !names.includes(it));
    return others.length > 0 ? others : faults;
  }
}
