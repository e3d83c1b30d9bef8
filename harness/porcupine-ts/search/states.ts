import type { Model } from "../model.ts";

/** Estimated memory per state, excluding the characters of a string key. */
const STATE_BYTES = 120;

/** Numbers the states that a search visits, so that a configuration stores an integer instead of a state. */
export class States<State> {
  bytes = 0;
  readonly #model: Model<State, never, never>;
  readonly #numbers = new Map<unknown, number>();
  readonly #states: State[] = [];

  constructor(model: Model<State, never, never>) {
    this.#model = model;
  }

  numberOf(state: State): number {
    const key = this.#model.stateKey(state);
    const known = this.#numbers.get(key);
    if (known !== undefined) return known;
    const number = this.#states.length;
    this.#numbers.set(key, number);
    this.#states.push(state);
    this.bytes += STATE_BYTES + (typeof key === "string" ? 2 * key.length : 0);
    return number;
  }

  stateOf(number: number): State {
    return this.#states[number] as State;
  }
}
