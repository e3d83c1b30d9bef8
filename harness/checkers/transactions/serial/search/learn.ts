import type { Clauses } from "./clauses.ts";
import type { Trail } from "./trail.ts";

export interface Lesson {
  /** The learned clause. Its first literal is the only one from the current decision level. */
  readonly literals: number[];
  /** All choices involved in the conflict. */
  readonly choices: readonly number[];
}

/**
 * Resolves a conflict back to its first unique implication point (Marques-Silva and Sakallah, "GRASP", 1999).
 * @param conflict literals that are all false, at least one of them from the current decision level.
 */
export function learnFrom(trail: Trail, clauses: Clauses, conflict: readonly number[]): Lesson {
  const choices = new Set<number>();
  const literals = [0];
  let open = 0;
  const note = (literal: number) => {
    const choice = literal >> 1;
    if (trail.isTrue(literal) || trail.levelOf(literal) === 0 || choices.has(choice)) return;
    choices.add(choice);
    if (trail.levelOf(literal) === trail.level) open++;
    else literals.push(literal);
  };
  conflict.forEach(note);
  for (let place = trail.literals.length - 1; ; place--) {
    const last = trail.literals[place] as number;
    if (!choices.has(last >> 1)) continue;
    if (--open === 0) {
      literals[0] = last ^ 1;
      return { literals, choices: [...choices] };
    }
    clauses.literalsOf(trail.clauseOf(last)).forEach(note);
  }
}
