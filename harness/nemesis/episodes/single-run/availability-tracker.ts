/** After this many successes, enough operations are in flight again for a fault to disrupt. */
const BUSY = 20;

/** Tracks which operation types succeeded, to decide when the next episode starts and which faults were survived. */
export class AvailabilityTracker {
  readonly #used: ReadonlySet<string>;
  /** Operation types that have succeeded since the last heal. */
  readonly #since: ReadonlySet<string>;
  /** The number of successes since then. Counting stops once the system is known to be back. */
  readonly #successes: number;
  /** For each fault type, the operation types that succeeded while it was active. */
  readonly #under: ReadonlyMap<string, ReadonlySet<string>>;

  constructor(
    used: ReadonlySet<string> = new Set(),
    under: ReadonlyMap<string, ReadonlySet<string>> = new Map(),
    since: ReadonlySet<string> = new Set(),
    successes = 0,
  ) {
    this.#used = used;
    this.#under = under;
    this.#since = since;
    this.#successes = successes;
  }

  /** Whether enough operations, including every type, have succeeded since the last heal. */
  isBack(): boolean {
    return this.#successes >= BUSY && [...this.#used].every((f) => this.#since.has(f));
  }

  /** Whether any operation has succeeded since the last heal. */
  hasServed(): boolean {
    return this.#successes > 0;
  }

  isServedUnder(fault: string): boolean {
    return [...this.#used].every((f) => this.#under.get(fault)?.has(f) === true);
  }

  afterHeal(): AvailabilityTracker {
    return new AvailabilityTracker(this.#used, this.#under);
  }

  afterUse(f: string): AvailabilityTracker {
    if (this.#used.has(f)) return this;
    return new AvailabilityTracker(
      new Set([...this.#used, f]),
      this.#under,
      this.#since,
      this.#successes,
    );
  }

  /** @param isOk false for an operation type that may be unavailable during faults. An attempt is then enough. */
  afterServing(f: string, isOk: boolean, active: readonly string[]): AvailabilityTracker {
    const newlyCovered = active.filter((fault) => !this.#under.get(fault)?.has(f));
    const isKnown = !isOk || (this.#since.has(f) && this.#successes >= BUSY);
    if (isKnown && newlyCovered.length === 0) return this;
    const under = new Map(this.#under);
    for (const fault of newlyCovered) under.set(fault, new Set([...(under.get(fault) ?? []), f]));
    const since = isKnown ? this.#since : new Set([...this.#since, f]);
    return new AvailabilityTracker(this.#used, under, since, this.#successes + (isOk ? 1 : 0));
  }
}
