import type { Trail } from "./trail.ts";

/**
 * Learned clauses: at least one literal of each must be true. A clause watches its first two literals and is visited
 * only when one of them becomes false (Moskewicz et al., "Chaff", 2001).
 */
export class Clauses {
  readonly #trail: Trail;
  readonly #clauses: number[][] = [];
  /** By literal, the clauses that watch it. */
  readonly #watchers: number[][];

  constructor(trail: Trail, choiceCount: number) {
    this.#trail = trail;
    this.#watchers = Array.from({ length: 2 * choiceCount }, () => []);
  }

  literalsOf(clause: number): readonly number[] {
    return this.#clauses[clause] as readonly number[];
  }

  /** @param literals at least two. The first two must be the last to become false. */
  add(literals: number[]): number {
    const clause = this.#clauses.push(literals) - 1;
    for (const literal of literals.slice(0, 2)) this.#watchers[literal]?.push(clause);
    return clause;
  }

  /** Runs unit propagation after a literal becomes false. Returns a conflicting clause, or null. */
  falsify(literal: number): readonly number[] | null {
    const watchers = this.#watchers[literal] as number[];
    let broken: readonly number[] | null = null;
    let kept = 0;
    for (const clause of watchers) {
      if (broken !== null || !this.#watchesAnother(clause, literal)) watchers[kept++] = clause;
      else continue;
      const [other = 0] = this.literalsOf(clause);
      if (broken !== null || this.#trail.isTrue(other)) continue;
      if (this.#trail.isFalse(other)) broken = this.literalsOf(clause);
      else this.#trail.push(other, clause);
    }
    watchers.length = kept;
    return broken;
  }

  /** Tries to replace this watched literal with another literal of the clause. Returns whether it did. */
  #watchesAnother(clause: number, literal: number): boolean {
    const literals = this.#clauses[clause] as number[];
    if (literals[0] === literal) {
      literals[0] = literals[1] as number;
      literals[1] = literal;
    }
    if (this.#trail.isTrue(literals[0] as number)) return false;
    for (let at = 2; at < literals.length; at++) {
      const next = literals[at] as number;
      if (this.#trail.isFalse(next)) continue;
      literals[1] = next;
      literals[at] = literal;
      this.#watchers[next]?.push(clause);
      return true;
    }
    return false;
  }
}
