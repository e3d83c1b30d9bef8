import { assert } from "../../../core/assert.ts";
import type { Dependency } from "../complete/dependencies.ts";
import type { Rule } from "../complete/rules.ts";
import type { WorkBudget } from "../complete/work-budget.ts";
import { type Clause, Clauses } from "./clauses.ts";
import { type AddEdge, Constraints, type Step } from "./constraints.ts";
import { CERTAIN, GrowingOrder, type LabeledEdge } from "./growing-order.ts";
import { type Guide, infer } from "./infer.ts";
import { forEachReader, isKnownOrder, isOpenRead, type Part } from "./part.ts";
import { recordedOrder, type Times, timesOf } from "./recorded-order.ts";
import { Replay, type Violation } from "./replay.ts";

/** Forbidden cycles, of which every order of the writes has at least one. */
export type Refutation = readonly (readonly Dependency[])[];

/** The cost of a conflict, in steps of a {@link WorkBudget}. */
const STEPS_PER_CONFLICT = 100;

/**
 * Searches for an order of the transactions that satisfies a rule. It replays the recorded order, and makes a choice only where
 * the replay fails: which of two writes of a key came first. The edges that follow from the choice repair the order nearby, so the
 * time is linear if the recorded order is nearly right. Cycles are the conflicts of a clause-learning search, as in MonoSAT
 * (Bayless et al., AAAI 2015). Undoing a choice leaves the order as it is, so backtracking loses no progress.
 * @param guide where the first order and the preferred choices come from.
 */
export function searchOrder(
  part: Part,
  rule: Rule,
  budget: WorkBudget,
  guide: "recorded" | "inferred" = "recorded",
): true | "unknown" | Refutation {
  const constraints = new Constraints(part, rule);
  if (guide === "recorded")
    return new Search(constraints, { times: timesOf(part), forced: [] }).run(budget, false);
  const inferred = infer(constraints, budget);
  if (inferred === null) return "unknown";
  // Proving the forced orders costs more than the search, and only a counterexample needs their cycles.
  const result = new Search(constraints, inferred).run(budget, true);
  return typeof result === "object" ? new Search(constraints, inferred).run(budget, false) : result;
}

class Search {
  readonly #constraints: Constraints;
  readonly #times: Times;
  readonly #forced: readonly number[];
  readonly #order: GrowingOrder;
  readonly #clauses = new Clauses();
  /** By literal: the version that it puts first. The negated literal has the other version. */
  readonly #firsts: number[] = [];
  /** By pair of versions. */
  readonly #choices = new Map<number, number>();
  /** By trail index: the edge count before that literal. Its length is the number of propagated literals. */
  readonly #edgesBefore: number[] = [];

  constructor(constraints: Constraints, { forced, times }: Guide) {
    this.#forced = forced;
    this.#constraints = constraints;
    this.#times = times;
    this.#order = new GrowingOrder(recordedOrder(constraints, this.#times));
  }

  run(budget: WorkBudget, trustsForced: boolean): true | "unknown" | Refutation {
    const order = this.#order;
    const replay = new Replay(this.#constraints, order);
    let conflict = this.#addAll(CERTAIN, (add) => this.#constraints.known(add));
    for (let probed = 0; budget.spend(order.work); ) {
      order.work = 0;
      conflict ??= this.#propagate();
      if (conflict !== null) {
        if (!this.#learn(conflict)) return this.#refutation(conflict);
        conflict = null;
        continue;
      }
      if (probed < this.#forced.length) {
        const [first, second] = [
          this.#forced[probed++] as number,
          this.#forced[probed++] as number,
        ];
        const isKnown = trustsForced || first >= this.#constraints.part.accessCount;
        conflict = isKnown ? this.#addKnown(first, second) : this.#probe(first, second);
        continue;
      }
      const found = replay.advance();
      if (found === false) return true;
      if (found !== true) conflict = this.#repair(found);
    }
    return "unknown";
  }

  /** Tries the opposite of an order that should be forced. The conflict then proves that order. */
  #probe(first: number, second: number): null {
    const literal = this.#literalOf(second, first);
    if (this.#isOpen(literal)) this.#clauses.decide(literal);
    return null;
  }

  /** Makes a choice about a violation, or returns the conflict if there is none left to make. */
  #repair(violation: Violation): Clause | null {
    if ("unexplained" in violation) {
      const [write = 0, read = 0] = violation.unexplained[0]?.assumes ?? [];
      // If no version that fits can come between a write and the read, the read missed that write.
      const isForced = violation.unexplained.length === 2 && write < read;
      return isForced
        ? this.#addKnown(read, write)
        : this.#repair({ cycle: violation.unexplained });
    }
    if ("cycle" in violation) {
      const cycle = violation.cycle.map(({ assumes, ...edge }) => ({
        ...edge,
        label: assumes === null ? CERTAIN : this.#literalOf(...assumes),
      }));
      const clause = clauseAgainst(cycle);
      const open = clause.literals.filter((literal) => !this.#clauses.isTrue(literal ^ 1));
      if (open.length === 0) return clause;
      this.#clauses.decide(open.reduce((a, b) => (this.#doubt(b) < this.#doubt(a) ? b : a)));
      return null;
    }
    const [first, second] = violation.versions;
    if (isKnownOrder(this.#constraints.part, first, second)) return this.#addKnown(first, second);
    const literal = this.#literalOf(first, second);
    assert(this.#isOpen(literal), "the order follows every choice that was made");
    this.#clauses.decide(this.#doubt(literal) <= 0 ? literal : literal ^ 1);
    return null;
  }

  /** Positive if the recorded times speak more against a literal than against its negation. */
  #doubt(literal: number): number {
    const { part } = this.#constraints;
    const { begins, ends } = this.#times;
    const [first, second] = this.#versionsOf(literal);
    const doubt = this.#timeOf(first) - this.#timeOf(second);
    const [writer, reader] = [part.owners[first] as number, part.owners[second] as number];
    if (!isOpenRead(part, second) || ends[writer] !== Infinity) return doubt;
    // An indeterminate write probably took effect soon after it was sent, or never.
    return Math.abs(doubt) + (ends[reader] as number) - (begins[reader] as number);
  }

  /** About when a version was current: the sum of the first completion and the last start among its writer and readers. */
  #timeOf(version: number): number {
    const { part } = this.#constraints;
    const { begins, ends } = this.#times;
    const writer = part.owners[version] as number;
    let [begin, end] = [begins[writer] as number, ends[writer] as number];
    if (isOpenRead(part, version)) return begin + end;
    forEachReader(part, version, (read) => {
      begin = Math.max(begin, begins[part.owners[read] as number] as number);
      end = Math.min(end, ends[part.owners[read] as number] as number);
    });
    return begin + (end === Infinity ? begin : end);
  }

  #literalOf(first: number, second: number): number {
    const [low, high] = first < second ? [first, second] : [second, first];
    const name = low * this.#constraints.part.ops.length + high;
    let choice = this.#choices.get(name);
    if (choice === undefined) {
      choice = this.#clauses.addChoice();
      this.#choices.set(name, choice);
      this.#firsts.push(low, high);
    }
    return 2 * choice + (first === low ? 0 : 1);
  }

  #isOpen(literal: number): boolean {
    return !this.#clauses.isTrue(literal) && !this.#clauses.isTrue(literal ^ 1);
  }

  #versionsOf(literal: number): readonly [number, number] {
    return [this.#firsts[literal] as number, this.#firsts[literal ^ 1] as number];
  }

  #propagate(): Clause | null {
    const { trail } = this.#clauses;
    while (this.#edgesBefore.length < trail.length) {
      const literal = trail[this.#edgesBefore.length] as number;
      this.#edgesBefore.push(this.#order.edgeCount);
      const conflict =
        this.#addAll(literal, (add) =>
          this.#constraints.order(...this.#versionsOf(literal), add),
        ) ?? this.#clauses.propagate(literal);
      if (conflict !== null) return conflict;
    }
    return null;
  }

  #addKnown(first: number, second: number): Clause | null {
    return this.#addAll(CERTAIN, (add) => this.#constraints.order(first, second, add));
  }

  /** Adds edges up to the first that closes a cycle. */
  #addAll(label: number, source: (add: AddEdge) => void): Clause | null {
    let cycle: readonly LabeledEdge[] | null = null;
    source((from, to, detail) => {
      cycle ??= this.#order.add(from, to, detail, label);
    });
    return cycle && clauseAgainst(cycle);
  }

  #learn(conflict: Clause): boolean {
    if (this.#clauses.learn(conflict) === null) return false;
    const kept = this.#clauses.trail.length - 1;
    this.#order.takeBack(this.#edgesBefore[kept] as number);
    this.#edgesBefore.length = kept;
    this.#order.work += STEPS_PER_CONFLICT;
    return true;
  }

  #refutation(conflict: Clause): Refutation {
    const stepOf = ({ label, ...edge }: LabeledEdge): Step => ({
      ...edge,
      assumes: label === CERTAIN ? null : this.#versionsOf(label),
    });
    return this.#clauses
      .cyclesBehind(conflict)
      .map((cycle) => this.#constraints.dependenciesOf(cycle.map(stepOf)));
  }
}

function clauseAgainst(cycle: readonly LabeledEdge[]): Clause {
  const labels = cycle.flatMap(({ label }) => (label === CERTAIN ? [] : [label ^ 1]));
  return { literals: [...new Set(labels)], cycle, parents: [] };
}
