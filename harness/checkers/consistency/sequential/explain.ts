import { assertNever } from "../../../core/assert.ts";
import { opRefs, type Text, text } from "../../../core/verdicts/text.ts";
import type { Finding } from "../../../core/verdicts/verdict.ts";
import { describeOp } from "../register-history/describe-op.ts";
import { findingOf } from "../register-history/model-result.ts";
import type { RegisterHistory, RegisterOp } from "../register-history/register-history.ts";
import { type Step, shortestWalk } from "./cycle.ts";
import type { Edge, Order } from "./order.ts";

/** Longer explanations are truncated. */
const MOST_STEPS = 40;

/** Explains a cycle. Each step has its reason and comes after the steps that it depends on. */
export function explainCycle(
  history: RegisterHistory,
  order: Order,
  cycle: readonly Step[],
): Finding {
  const explanation = new Explanation(history, order);
  for (const step of cycle) explanation.show(step);
  const first = history.ops[cycle[0]?.from ?? 0] as RegisterOp;
  const lines = explanation.lines.slice(0, MOST_STEPS);
  const omitted = explanation.lines.length - lines.length;
  if (omitted > 0 || explanation.isCut) lines.push("(further steps omitted)");
  const isCausal = cycle.every(({ kind }) => kind === "session" || kind === "read-from");
  return findingOf(
    history,
    isCausal ? "CyclicCO" : "nonsequential",
    [...explanation.involved],
    [
      ...lines,
      text`so ${describeOp(history, first)} would come before itself, in ${cycle.length} steps through ${opRefs(cycle.map(({ from }) => (history.ops[from] as RegisterOp).callLine))}`,
    ],
  );
}

class Explanation {
  readonly lines: Text[] = [];
  readonly involved = new Set<RegisterOp>();
  isCut = false;
  readonly #history: RegisterHistory;
  readonly #order: Order;
  readonly #shown = new Set<string>();

  constructor(history: RegisterHistory, order: Order) {
    this.#history = history;
    this.#order = order;
  }

  show(step: Step): void {
    const name = `${step.from} ${step.to} ${step.kind}`;
    if (this.#shown.has(name)) return;
    this.#shown.add(name);
    if (this.lines.length >= MOST_STEPS) {
      this.isCut = true;
      return;
    }
    if (step.kind === "before-the-read") this.#showPath(step, step.from, step.read);
    if (step.kind === "before-the-overwrite") this.#showPath(step, this.#versionOf(step), step.to);
    for (const op of [step.from, step.to]) this.involved.add(this.#history.ops[op] as RegisterOp);
    this.lines.push(
      text`${this.#name(step.from)} comes before ${this.#name(step.to)}: ${this.#reason(step)}`,
    );
  }

  #versionOf({ read }: Edge): number {
    return this.#history.ops[read]?.reads ?? -1;
  }

  /** Explains a path using only edges from earlier rounds, which always suffice. */
  #showPath({ round, read }: Edge, from: number, to: number): void {
    this.involved.add(this.#history.ops[read] as RegisterOp);
    if (from === -1) return;
    const isKnown = (step: Step): boolean => step.kind === "session" || step.round < round;
    for (const step of shortestWalk(this.#order, from, to, isKnown) ?? []) this.show(step);
  }

  #reason(step: Step): Text {
    switch (step.kind) {
      case "session":
        return "the same session ran them in this order";
      case "read-from":
        return "the second read what the first wrote";
      case "before-the-read":
        return text`the first precedes a read of the second's value (${this.#name(step.read)}), so it cannot come between that write and its read`;
      case "before-the-overwrite":
        return this.#versionOf(step) === -1
          ? "the first found the key unwritten"
          : text`the write that the first read (${this.#name(this.#versionOf(step))}) precedes the second, which cannot come between that write and its read`;
      default:
        return assertNever(step);
    }
  }

  #name(op: number): Text {
    return describeOp(this.#history, this.#history.ops[op] as RegisterOp);
  }
}
