import type { Random } from "../../core/random.ts";

/** Among options that were tried about equally often, chance decides. */
const JITTER = 1_000;

/**
 * Chooses the option that has been tried least. A hunt has only a few dozen phases, so random choices would repeat some
 * combinations before they reach others.
 */
export class Choices {
  /** The counts that this object has raised. */
  readonly #made: string[] = [];
  readonly stream: Random;
  readonly #counts: Record<string, number>;

  /** @param counts how often each option has been chosen. It is updated in place. */
  constructor(counts: Record<string, number>, stream: Random) {
    this.#counts = counts;
    this.stream = stream;
  }

  /**
   * @param topic has its own counts. To cover pairs of choices, put the first choice into the topic of the second.
   * @param weightOf an option with twice the weight is chosen twice as often, and earlier.
   */
  pick<T extends string | number | boolean>(
    topic: string,
    options: readonly T[],
    weightOf: (option: T) => number = () => 1,
  ): T {
    const named = options.map((value) => ({ name: String(value), value }));
    return this.pickNamed(topic, named, ({ value }) => weightOf(value)).value;
  }

  pickNamed<T extends { readonly name: string }>(
    topic: string,
    options: readonly T[],
    weightOf: (option: T) => number,
  ): T {
    const { key, option } = options
      .map((option) => {
        const key = `${topic}: ${option.name}`;
        const turn = (this.#counts[key] ?? 0) + 0.25 + this.stream.below(JITTER) / (2 * JITTER);
        return { key, option, turn: turn / weightOf(option) };
      })
      .reduce((best, it) => (it.turn < best.turn ? it : best));
    this.add(topic, option.name, 1);
    this.#made.push(key);
    return option;
  }

  countOf(topic: string, option: string): number {
    return this.#counts[`${topic}: ${option}`] ?? 0;
  }

  add(topic: string, option: string, turns: number): void {
    this.#counts[`${topic}: ${option}`] = this.countOf(topic, option) + turns;
  }

  /** Has the same counts and stream, but its choices can be retried separately. */
  fork(): Choices {
    return new Choices(this.#counts, this.stream);
  }

  /** True in this share of the calls. */
  share(topic: string, part: number): boolean {
    return this.pick(topic, [true, false], (it) => (it ? part : 1 - part));
  }

  /**
   * Makes the choices come up again soon.
   * @param part how much of their turn they get back.
   */
  retry(part: number): void {
    for (const key of this.#made) this.#counts[key] = (this.#counts[key] ?? 1) - part;
  }
}
