import type { Alternative } from "./alternatives.ts";
import { ChoiceQueue } from "./choice-queue.ts";
import { Clauses } from "./clauses.ts";
import type { GrowingOrder } from "./growing-order.ts";
import { learnFrom } from "./learn.ts";
import { NO_CLAUSE, Trail } from "./trail.ts";

/** The number of search steps between two calls of `isLate`. */
const STEPS = 256;
/** The base number of conflicts between restarts. It is multiplied by the {@link luby} sequence. */
const CONFLICTS = 100;

/**
 * Whether one side of each alternative can be chosen without creating a cycle. Null on timeout. Uses conflict-driven
 * clause learning with cycles as conflicts, like MonoSAT (Bayless et al., AAAI 2015). It prefers the side that agrees
 * with the current vertex order, so few choices cause a cycle.
 * @param graph the known edges. The chosen edges are added to it.
 */
export function decide(
  graph: GrowingOrder,
  alternatives: readonly Alternative[],
  isLate: () => boolean,
): boolean | null {
  return new Search(graph, alternatives).run(isLate);
}

class Search {
  readonly #graph: GrowingOrder;
  readonly #alternatives: readonly Alternative[];
  readonly #trail: Trail;
  readonly #clauses: Clauses;
  readonly #queue: ChoiceQueue;
  /** By trail index: the edge count before that literal. Its length is the number of propagated literals. */
  readonly #edgesBefore: number[] = [];

  constructor(graph: GrowingOrder, alternatives: readonly Alternative[]) {
    this.#graph = graph;
    this.#alternatives = alternatives;
    this.#trail = new Trail(alternatives.length);
    this.#clauses = new Clauses(this.#trail, alternatives.length);
    this.#queue = new ChoiceQueue(alternatives.length);
  }

  run(isLate: () => boolean): boolean | null {
    const isOpen = (choice: number) => this.#trail.isOpen(choice);
    let steps = 0;
    for (let restarts = 0; ; restarts++) {
      for (let left = CONFLICTS * luby(restarts + 1); left > 0; ) {
        if (++steps % STEPS === 0 && isLate()) return null;
        const conflict = this.#propagate();
        if (conflict !== null) {
          if (this.#trail.level === 0) return false;
          this.#learn(conflict);
          left--;
          continue;
        }
        const choice = this.#queue.next(isOpen);
        if (choice === null) return true;
        this.#trail.beginLevel();
        this.#trail.push(2 * choice + this.#likelySide(choice), NO_CLAUSE);
      }
      this.#backTo(0);
    }
  }

  #likelySide(choice: number): 0 | 1 {
    const { positions } = this.#graph;
    const [from = 0, to = 0] = (this.#alternatives[choice] as Alternative).sides[0];
    return (positions[from] as number) < (positions[to] as number) ? 0 : 1;
  }

  /** Propagates the trail. Returns a conflict (a clause whose literals are all false), or null. */
  #propagate(): readonly number[] | null {
    const { literals } = this.#trail;
    while (this.#edgesBefore.length < literals.length) {
      const literal = literals[this.#edgesBefore.length] as number;
      this.#edgesBefore.push(this.#graph.edgeCount);
      const conflict = this.#addEdges(literal) ?? this.#clauses.falsify(literal ^ 1);
      if (conflict !== null) return conflict;
    }
    return null;
  }

  #addEdges(literal: number): readonly number[] | null {
    const { sides } = this.#alternatives[literal >> 1] as Alternative;
    const edges = sides[literal & 1] as readonly number[];
    for (let at = 0; at < edges.length; at += 2) {
      const cycle = this.#graph.add(edges[at] as number, edges[at + 1] as number, literal);
      if (cycle !== null) return [literal, ...cycle].map((each) => each ^ 1);
    }
    return null;
  }

  #learn(conflict: readonly number[]): void {
    const { choices, literals } = learnFrom(this.#trail, this.#clauses, conflict);
    this.#queue.bump(choices);
    const levelAt = (place: number) => this.#trail.levelOf(literals[place] as number);
    let second = 1;
    for (let at = 2; at < literals.length; at++) if (levelAt(at) > levelAt(second)) second = at;
    const [first = 0, latest] = [literals[0], literals[second]];
    if (latest === undefined) {
      this.#backTo(0);
      this.#trail.push(first, NO_CLAUSE);
      return;
    }
    [literals[1], literals[second]] = [latest, literals[1] as number];
    this.#backTo(this.#trail.levelOf(latest));
    this.#trail.push(first, this.#clauses.add(literals));
  }

  #backTo(level: number): void {
    this.#trail.backTo(level, (choice) => this.#queue.putBack(choice));
    const { length } = this.#trail.literals;
    const edgeCount = this.#edgesBefore[length];
    if (edgeCount === undefined) return;
    this.#graph.takeBack(edgeCount);
    this.#edgesBefore.length = length;
  }
}

/** 1, 1, 2, 1, 1, 2, 4, 1, ...: near-optimal for unknown run times (Luby, Sinclair and Zuckerman 1993). */
function luby(place: number): number {
  let size = 1;
  while (size < place) size = 2 * size + 1;
  if (size === place) return (size + 1) / 2;
  return luby(place - (size - 1) / 2);
}
