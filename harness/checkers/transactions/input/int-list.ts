/** A growable list of 32-bit integers. */
export class IntList {
  #items: Int32Array;
  #length = 0;

  constructor(capacity = 1_024) {
    this.#items = new Int32Array(Math.max(capacity, 1));
  }

  get length(): number {
    return this.#length;
  }

  at(index: number): number {
    return this.#items[index] as number;
  }

  set(index: number, item: number): void {
    this.#items[index] = item;
  }

  push(item: number): void {
    if (this.#length === this.#items.length) this.#grow(this.#length + 1);
    this.#items[this.#length++] = item;
  }

  truncate(length: number): void {
    this.#length = length;
  }

  /** Appends a copy of `count` of its own items, starting at `start`. */
  pushOwn(start: number, count: number): void {
    if (this.#length + count > this.#items.length) this.#grow(this.#length + count);
    this.#items.copyWithin(this.#length, start, start + count);
    this.#length += count;
  }

  /** A view of the items. Later pushes may make the view stale. */
  toArray(): Int32Array {
    return this.#items.subarray(0, this.#length);
  }

  #grow(needed: number): void {
    const grown = new Int32Array(Math.max(needed, this.#items.length * 2));
    grown.set(this.#items);
    this.#items = grown;
  }
}
