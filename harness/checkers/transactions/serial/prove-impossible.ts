import { assertNever } from "../../../core/assert.ts";
import type { Json } from "../../../core/values/json.ts";
import { text } from "../../../core/verdicts/text.ts";
import type { TransactionEdgeKind } from "../../../core/verdicts/transaction-proof.ts";
import { showJson } from "../input/show.ts";
import { Names } from "../proof/names.ts";
import { type DraftEdge, kindName, type Proven, provenBy, type Reasons } from "../proof/prove.ts";
import type { Choices } from "./choices.ts";
import type { Impossible } from "./find-order.ts";
import type { OrderEdge, OrderGraph } from "./order-graph.ts";

/** A counterexample with more steps than this is truncated, to keep it readable. */
const MOST_STEPS = 40;
/** Maximum number of edges from which to search for a cycle. */
const MOST_TRIES = 500;

/**
 * Explains why no order of each key's writes fits the reads. If no search was needed, it lists every step: what rules
 * out one order of two writes and so forces the other.
 */
export function proveImpossible(
  reasons: Reasons,
  graph: OrderGraph,
  impossible: Impossible,
  choices: Choices,
): Proven {
  return new Explanation(reasons, graph, choices).explain(impossible);
}

class Explanation {
  readonly #reasons: Reasons;
  readonly #graph: OrderGraph;
  readonly #choices: Choices;
  readonly #names: Names;
  readonly #shown = new Set<OrderEdge>();
  readonly #steps: DraftEdge[] = [];

  constructor(reasons: Reasons, graph: OrderGraph, choices: Choices) {
    this.#reasons = reasons;
    this.#graph = graph;
    this.#choices = choices;
    this.#names = new Names(reasons.history);
  }

  explain({ choice, tried }: Impossible): Proven {
    const contradiction = this.#contradiction(choice, tried);
    const edges = this.#steps.slice(0, MOST_STEPS);
    const explanation = edges.map(
      ({ from, reason, to }) => text`  ${from} comes before ${to}: ${reason}.`,
    );
    if (edges.length < this.#steps.length) explanation.push("  (further steps omitted)");
    return provenBy(this.#reasons.history, this.#names, {
      anomaly: "no-order-of-writes",
      edges,
      contradiction,
      message: (transactions) => [
        "no-order-of-writes:",
        ...transactions,
        ...(explanation.length > 0 ? ["Then:", ...explanation] : []),
        `  ${contradiction}`,
      ],
    });
  }

  #contradiction(choice: Impossible["choice"], tried: number): string {
    const end = this.#graph.edges.length;
    if (tried > 0)
      return `${tried === 1 ? "Both orders of two writes were" : "All orders of some writes were"} tried, and each contradicts what was read.`;
    if (choice !== null) {
      const [a, b] = choice.writers;
      const both = [
        this.#excluded(choice.key, [a, b], end),
        this.#excluded(choice.key, [b, a], end),
      ];
      return `${both.join(". And ")}: neither order is possible.`;
    }
    const cycle = this.#findCycle();
    this.#showAll(cycle);
    const [first] = cycle;
    return first === undefined
      ? "The known dependencies form a cycle."
      : `${this.#names.nameOf(first.from)} would have to come before itself.`;
  }

  /** Why the first cannot have written the key before the second. */
  #excluded(key: number, [first, second]: readonly [number, number], limit: number): string {
    const name = this.#names.nameOf;
    const explanation = `${name(first)} cannot have written ${this.#key(key)} before ${name(second)}`;
    const back = this.#graph.way(second, first, limit);
    if (back !== null) {
      this.#showAll(back);
      return `${explanation}, which comes before it`;
    }
    for (const reader of this.#choices.readersOf(key, first)) {
      const path = reader === second ? null : this.#graph.way(second, reader, limit);
      if (path === null) continue;
      this.#showAll(path);
      return `${explanation}, as ${name(reader)}, which comes after ${name(second)}, read it from ${name(first)}`;
    }
    return explanation;
  }

  #showAll(path: readonly OrderEdge[]): void {
    for (const edge of path) this.#showStep(edge);
  }

  #showStep(edge: OrderEdge): void {
    if (this.#shown.has(edge) || this.#steps.length > MOST_STEPS) return;
    this.#shown.add(edge);
    const { from, to } = edge;
    const { kind, ...reason } = this.#reasonOf(edge);
    this.#steps.push({
      from: this.#names.nameOf(from),
      to: this.#names.nameOf(to),
      kind,
      ...reason,
    });
  }

  #reasonOf({ from, reason, to }: OrderEdge): Pick<DraftEdge, "key" | "kind" | "reason" | "value"> {
    const name = this.#names.nameOf;
    switch (reason.kind) {
      case "known":
        return {
          kind: kindName(this.#reasons.graph.kinds[reason.at] as number),
          ...this.#reasons.reasonOf({ from, at: reason.at }, this.#names),
        };
      case "beginning":
        return this.#about(
          reason.key,
          "rw",
          (key) => `${name(from)} read ${key} as nothing, and ${name(to)} wrote it`,
        );
      case "chosen": {
        const limit = this.#graph.edges.findIndex((each) => each.reason === reason);
        const why = this.#excluded(reason.key, [to, from], limit);
        return this.#about(reason.key, "ww", () => why);
      }
      case "overwritten": {
        const { writer } = reason;
        const limit = this.#graph.edges.findIndex((each) => each.reason === reason);
        this.#showAll(this.#graph.way(writer, to, limit) ?? []);
        return this.#about(
          reason.key,
          "rw",
          (key) =>
            `${name(from)} read ${key} from ${name(writer)}, which wrote it before ${name(to)}`,
        );
      }
      default:
        return assertNever(reason);
    }
  }

  #about(key: number, kind: TransactionEdgeKind, reason: (key: string) => string) {
    return { key: this.#keyOf(key), value: null, kind, reason: reason(this.#key(key)) };
  }

  /** A cycle through one of the most recently added edges. */
  #findCycle(): readonly OrderEdge[] {
    const { edges } = this.#graph;
    for (let at = edges.length - 1; at >= Math.max(0, edges.length - MOST_TRIES); at--) {
      const edge = edges[at] as OrderEdge;
      const back = this.#graph.way(edge.to, edge.from, edges.length);
      if (back !== null) return [edge, ...back];
    }
    return [];
  }

  #key(key: number): string {
    return showJson(this.#keyOf(key));
  }

  #keyOf(key: number): Json {
    return this.#reasons.history.keys[key] ?? null;
  }
}
