import type { LabeledEdge } from "./growing-order.ts";

/** At least one of the literals must be true. A literal is `2 * choice + side`, and its negation is `literal ^ 1`. */
export interface Clause {
  readonly literals: number[];
  /** The forbidden cycle that exists if all literals are false. Null for a learned clause. */
  readonly cycle: readonly LabeledEdge[] | null;
  /** The clauses that it was learned from. */
  readonly parents: readonly Clause[];
}

const OPEN = -1;

/**
 * A partial assignment of two-sided choices, and the clauses learned from its conflicts. Level 0 holds the literals that are
 * proven, and each decision starts a new level. A clause watches its first two literals, and is visited only when one of them
 * becomes false (Moskewicz et al., "Chaff", 2001).
 */
export class Clauses {
  /** The true literals, in the order of assignment. */
  readonly trail: number[] = [];
  readonly #levelStarts: number[] = [];
  readonly #sides: number[] = [];
  readonly #levels: number[] = [];
  /** By choice: the clause that forced it, or null for a decision. */
  readonly #reasons: (Clause | null)[] = [];
  /** By literal. */
  readonly #watchers: (Clause[] | null)[] = [];

  addChoice(): number {
    this.#levels.push(0);
    this.#reasons.push(null);
    this.#watchers.push(null, null);
    return this.#sides.push(OPEN) - 1;
  }

  isTrue(literal: number): boolean {
    return this.#sides[literal >> 1] === (literal & 1);
  }

  decide(literal: number): void {
    this.#levelStarts.push(this.trail.length);
    this.#assign(literal, null);
  }

  /** Runs unit propagation after a literal becomes true. Returns a clause whose literals are all false, or null. */
  propagate(literal: number): Clause | null {
    const watchers = this.#watchers[literal ^ 1];
    if (!watchers) return null;
    let broken: Clause | null = null;
    let kept = 0;
    for (const clause of watchers) {
      if (broken === null && this.#watchesAnother(clause, literal ^ 1)) continue;
      watchers[kept++] = clause;
      const other = clause.literals[0] as number;
      if (broken !== null || this.isTrue(other)) continue;
      if (this.isTrue(other ^ 1)) broken = clause;
      else this.#assign(other, clause);
    }
    watchers.length = kept;
    return broken;
  }

  /**
   * Resolves a conflict back to its first unique implication point (Marques-Silva and Sakallah, "GRASP", 1999), and undoes the
   * decisions that the learned clause does not need. The trail then ends with the literal that the clause forces.
   * @returns the learned clause, or null if the conflict depends on no decision.
   */
  learn(conflict: Clause): Clause | null {
    const level = conflict.literals.reduce((most, each) => Math.max(most, this.#levelOf(each)), 0);
    if (level === 0) return null;
    const seen = new Set<number>();
    const [literals, parents] = [[0], [conflict]];
    let open = 0;
    const note = (literal: number) => {
      if (this.#levelOf(literal) === 0 || seen.has(literal >> 1)) return;
      seen.add(literal >> 1);
      if (this.#levelOf(literal) === level) open++;
      else literals.push(literal);
    };
    conflict.literals.forEach(note);
    for (let place = (this.#levelStarts[level] ?? this.trail.length) - 1; open > 0; place--) {
      const last = this.trail[place] as number;
      if (!seen.has(last >> 1)) continue;
      literals[0] = last ^ 1;
      if (--open === 0) break;
      const reason = this.#reasons[last >> 1] as Clause;
      parents.push(reason);
      reason.literals.forEach(note);
    }
    literals.sort((a, b) => this.#levelOf(b) - this.#levelOf(a));
    const clause = { literals, cycle: null, parents };
    const [forced = 0, latest] = literals;
    this.backTo(latest === undefined ? 0 : this.#levelOf(latest));
    if (latest !== undefined) for (const literal of [forced, latest]) this.#watch(literal, clause);
    this.#assign(forced, clause);
    return clause;
  }

  /** Unassigns every literal above this level. */
  backTo(level: number): void {
    const length = this.#levelStarts[level] ?? this.trail.length;
    while (this.trail.length > length) this.#sides[(this.trail.pop() as number) >> 1] = OPEN;
    this.#levelStarts.length = level;
  }

  /** The cycles that a conflict without decisions was derived from. Every assignment has at least one of them. */
  cyclesBehind(conflict: Clause): readonly (readonly LabeledEdge[])[] {
    const used = new Set([conflict]);
    for (const { literals, parents } of used) {
      for (const parent of parents) used.add(parent);
      for (const literal of literals)
        if (this.isTrue(literal ^ 1) && this.#levelOf(literal) === 0)
          used.add(this.#reasons[literal >> 1] as Clause);
    }
    return [...used].flatMap(({ cycle }) => (cycle === null ? [] : [cycle])).reverse();
  }

  #levelOf(literal: number): number {
    return this.#levels[literal >> 1] as number;
  }

  #assign(literal: number, reason: Clause | null): void {
    const choice = literal >> 1;
    this.#sides[choice] = literal & 1;
    this.#levels[choice] = this.#levelStarts.length;
    this.#reasons[choice] = reason;
    this.trail.push(literal);
  }

  #watch(literal: number, clause: Clause): void {
    const watchers = this.#watchers[literal];
    if (watchers) watchers.push(clause);
    else this.#watchers[literal] = [clause];
  }

  /** Tries to replace this watched literal with another literal of the clause. Returns whether it did. */
  #watchesAnother(clause: Clause, literal: number): boolean {
    const { literals } = clause;
    if (literals[0] === literal) {
      literals[0] = literals[1] as number;
      literals[1] = literal;
    }
    if (this.isTrue(literals[0] as number)) return false;
    for (let at = 2; at < literals.length; at++) {
      const next = literals[at] as number;
      if (this.isTrue(next ^ 1)) continue;
      literals[1] = next;
      literals[at] = literal;
      this.#watch(next, clause);
      return true;
    }
    return false;
  }
}
