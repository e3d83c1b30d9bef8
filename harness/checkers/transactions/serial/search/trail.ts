const OPEN = -1;
/** The reason of a literal that no clause forced: it is a decision, or is known. */
export const NO_CLAUSE = -1;

/**
 * The assigned literals, in order. A literal is `2 * choice + side`, and its negation is `literal ^ 1`. Level 0 holds
 * the known literals, and each decision starts a new level.
 */
export class Trail {
  readonly literals: number[] = [];
  readonly #sides: Int8Array;
  readonly #levels: Int32Array;
  readonly #clauses: Int32Array;
  readonly #levelStarts: number[] = [];

  constructor(choiceCount: number) {
    this.#sides = new Int8Array(choiceCount).fill(OPEN);
    this.#levels = new Int32Array(choiceCount);
    this.#clauses = new Int32Array(choiceCount);
  }

  get level(): number {
    return this.#levelStarts.length;
  }

  isOpen(choice: number): boolean {
    return this.#sides[choice] === OPEN;
  }

  isTrue(literal: number): boolean {
    return this.#sides[literal >> 1] === (literal & 1);
  }

  isFalse(literal: number): boolean {
    return this.#sides[literal >> 1] === ((literal & 1) ^ 1);
  }

  levelOf(literal: number): number {
    return this.#levels[literal >> 1] as number;
  }

  /** The clause that forced this literal, or {@link NO_CLAUSE}. */
  clauseOf(literal: number): number {
    return this.#clauses[literal >> 1] as number;
  }

  beginLevel(): void {
    this.#levelStarts.push(this.literals.length);
  }

  push(literal: number, clause: number): void {
    const choice = literal >> 1;
    this.#sides[choice] = literal & 1;
    this.#levels[choice] = this.level;
    this.#clauses[choice] = clause;
    this.literals.push(literal);
  }

  /** Unassigns every literal above this level. */
  backTo(level: number, visit: (choice: number) => void): void {
    if (level >= this.level) return;
    const length = this.#levelStarts[level] as number;
    for (let at = length; at < this.literals.length; at++) {
      const choice = (this.literals[at] as number) >> 1;
      this.#sides[choice] = OPEN;
      visit(choice);
    }
    this.literals.length = length;
    this.#levelStarts.length = level;
  }
}
