/**
 * The resources that the locks guard, one per lock. Every write is accepted and numbered in arrival order. The checker
 * works out from the history which writes a fencing token check would have rejected.
 */
export class Resource {
  readonly #counts = new Map<string, number>();

  /** Returns the sequence number of this write, starting at 1. */
  write(name: string): number {
    const count = (this.#counts.get(name) ?? 0) + 1;
    this.#counts.set(name, count);
    return count;
  }
}
