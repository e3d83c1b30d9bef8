/** Each tree node has 2 ** BITS children. */
const BITS = 5;
const MASK = 2 ** BITS - 1;

type Node<T> = readonly (Node<T> | T | undefined)[];

/** An immutable list of up to a million values, in which one can be replaced without copying the others. */
export class PersistentList<T> {
  readonly length: number;
  readonly #initialAt: (index: number) => T;
  /** The replaced values, in a trie whose height depends on the length. */
  readonly #root: Node<T>;
  readonly #topShift: number;

  private constructor(
    length: number,
    initialAt: (index: number) => T,
    root: Node<T>,
    topShift: number,
  ) {
    this.length = length;
    this.#initialAt = initialAt;
    this.#root = root;
    this.#topShift = topShift;
  }

  /** `initialAt` must be a pure function. */
  static of<T>(length: number, initialAt: (index: number) => T): PersistentList<T> {
    const bits = Math.floor(Math.log2(Math.max(1, length - 1)));
    return new PersistentList(length, initialAt, [], bits - (bits % BITS));
  }

  at(index: number): T {
    let node: Node<T> | undefined = this.#root;
    for (let shift = this.#topShift; shift > 0 && node !== undefined; shift -= BITS)
      node = node[(index >>> shift) & MASK] as Node<T> | undefined;
    const value = node?.[index & MASK] as T | undefined;
    return value === undefined ? this.#initialAt(index) : value;
  }

  with(index: number, value: T): PersistentList<T> {
    const root = replaced(this.#root, this.#topShift, index, value);
    return new PersistentList(this.length, this.#initialAt, root, this.#topShift);
  }
}

function replaced<T>(node: Node<T> = [], shift: number, index: number, value: T): Node<T> {
  const at = (index >>> shift) & MASK;
  const copy = node.slice();
  copy[at] =
    shift === 0 ? value : replaced(node[at] as Node<T> | undefined, shift - BITS, index, value);
  return copy;
}
