import { errorName } from "../../core/history/op.ts";
import { isWrite } from "../../core/history/operation-types.ts";
import { wasServed } from "../../core/history/served.ts";
import type { NodeId } from "../../core/ids.ts";
import { type Answer, type AnswerRules, isRefusal, type Meaning } from "./healthy-answers.ts";

/**
 * The lenient rules for a simulated plan without `strictRecovery`. The rules decide when each fault starts, so a stored
 * run repeats only with those that it had.
 */
export class FormerAnswers implements AnswerRules {
  readonly #nodeCount: number;
  readonly #seen = new Set<NodeId>();
  readonly #refusals = new Set<unknown>();

  constructor(nodeCount: number) {
    this.#nodeCount = nodeCount;
  }

  learn(node: NodeId, answer: Answer): void {
    if (!isWrite(answer) || (answer.type !== "ok" && this.#seen.size === 0)) return;
    if (wasServed(answer) || isRefusal(answer)) this.#seen.add(node);
    if (isRefusal(answer)) this.#refusals.add(errorName(answer));
  }

  meaningOf(_: NodeId, failure: Answer): Meaning {
    const isUsual = this.#refusals.has(errorName(failure)) || this.#seen.size < this.#nodeCount;
    return isUsual ? "usual" : "unusual";
  }
}
