import { type Demands, LOOK, MOVE, OPTION, type Side } from "./demands.ts";
import { EarliestFirst } from "./earliest-first.ts";

const NOWHERE = -1;

/** Linearizes the history of a two-valued register, event by event. Operations are indexes in call order. */
export class Replay {
  readonly #demands: Demands;
  /** For each operation, the number of moves up to and including it; NOWHERE if it is not linearized yet. */
  readonly #placeOf: Int32Array;
  /** The operation that made each move. */
  readonly #moves: number[] = [];
  /** For each side, the open reads that are waiting for that value. */
  readonly #waiting: readonly [number[], number[]] = [[], []];
  /** For each side, the open operations that must move the value to that side. */
  readonly #movers: readonly [EarliestFirst, EarliestFirst];
  /** For each side, the operations that never returned and may move the value to that side. */
  readonly #optional: readonly [number[], number[]] = [[], []];
  #side: Side = 0;
  #begun = 0;
  #open = 0;
  /** True until an operation that never returned is called. Such an operation can move the value at any later time. */
  #isCertain = true;
  /** The numbers of calls and moves at the last quiescent point: no operation open, and `#isCertain` true. */
  #quiet = { begun: 0, moves: 0 };
  /** The last quiescent point that was followed by an odd number of moves before the next quiescent point. */
  #anchor = { begun: 0, moves: 0 };

  constructor(demands: Demands, returnsAt: Int32Array) {
    this.#demands = demands;
    this.#placeOf = new Int32Array(returnsAt.length).fill(NOWHERE);
    this.#movers = [new EarliestFirst(returnsAt), new EarliestFirst(returnsAt)];
  }

  /** The number of operations called so far. */
  get begun(): number {
    return this.#begun;
  }

  beginNext(): void {
    if (this.#open === 0 && this.#isCertain) this.#becomeQuiet();
    const index = this.#begun++;
    const side = this.#demands.side[index] as Side;
    switch (this.#demands.kind[index]) {
      case MOVE:
        this.#open++;
        this.#movers[side].add(index);
        break;
      case LOOK:
        this.#open++;
        this.#look(index, side);
        break;
      case OPTION:
        this.#isCertain = false;
        this.#optional[side].push(index);
        break;
    }
  }

  /** Linearizes an operation that is about to return, if needed. Returns false if no order allows that. */
  end(index: number): boolean {
    this.#open--;
    if (this.#placeOf[index] !== NOWHERE) return true;
    const isThere = this.#side === this.#demands.side[index];
    return (!isThere || this.#move()) && this.#move();
  }

  /**
   * The counterexample, in call order: the operations called since the last quiescent point, and the earlier moves that
   * establish the value at that point and show that the register had held the other value.
   *
   * The last move alone is not enough. After `cas 0 to 2`, a concurrent `cas 0 to 2` and `cas 2 to 0` end at 2, but
   * without the first operation they could end at 0. An odd number of moves between two quiescent points is enough:
   * they end on the same side in every order, and all earlier operations precede them.
   */
  sinceQuiet(): Int32Array {
    const { begun, moves } = this.#anchor;
    const shown = moves % 2 === 0 ? [] : [this.#moves[moves - 1] as number];
    for (let index = begun; index < this.#begun; index++)
      if (index >= this.#quiet.begun || this.#demands.kind[index] === MOVE) shown.push(index);
    return Int32Array.from(shown);
  }

  /** The linearized operations, in a legal order. */
  order(): Int32Array {
    // A counting sort: each move is followed by the reads that observed it, in call order.
    const nextAt = new Int32Array(this.#moves.length + 2);
    for (const place of this.#placeOf) {
      if (place !== NOWHERE) nextAt[place + 1] = (nextAt[place + 1] as number) + 1;
    }
    for (let i = 1; i < nextAt.length; i++)
      nextAt[i] = (nextAt[i] as number) + (nextAt[i - 1] as number);
    const order = new Int32Array(nextAt[nextAt.length - 1] as number);
    this.#moves.forEach((index, i) => {
      order[nextAt[i + 1] as number] = index;
      nextAt[i + 1] = (nextAt[i + 1] as number) + 1;
    });
    this.#placeOf.forEach((place, index) => {
      if (place === NOWHERE || this.#moves[place - 1] === index) return;
      order[nextAt[place] as number] = index;
      nextAt[place] = (nextAt[place] as number) + 1;
    });
    return order;
  }

  #becomeQuiet(): void {
    const now = { begun: this.#begun, moves: this.#moves.length };
    if ((now.moves - this.#quiet.moves) % 2 === 1) this.#anchor = this.#quiet;
    this.#quiet = now;
  }

  #look(index: number, side: Side): void {
    if (this.#side === side) this.#placeOf[index] = this.#moves.length;
    else this.#waiting[side].push(index);
  }

  #move(): boolean {
    const side = this.#side === 0 ? 1 : 0;
    const mover = this.#movers[side].takeFirst() ?? this.#optional[side].pop();
    if (mover === undefined) return false;
    this.#side = side;
    this.#moves.push(mover);
    this.#placeOf[mover] = this.#moves.length;
    for (const index of this.#waiting[side]) this.#placeOf[index] = this.#moves.length;
    this.#waiting[side].length = 0;
    return true;
  }
}
