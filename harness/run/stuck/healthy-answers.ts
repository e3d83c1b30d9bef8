import { errorName, type Op } from "../../core/history/op.ts";
import { isWrite, operationType } from "../../core/history/operation-types.ts";
import { wasServed } from "../../core/history/served.ts";
import type { NodeId } from "../../core/ids.ts";

export type Answer = Omit<Op, "index" | "process">;

/** `unclear`: the run has seen too little to tell whether a healthy follower would answer like this. */
export type Meaning = "usual" | "unusual" | "unclear";

export interface AnswerRules {
  /** Gets each answer before the first fault. */
  learn(node: NodeId, answer: Answer): void;
  /** @param failure an answer that was not served. */
  meaningOf(node: NodeId, failure: Answer): Meaning;
}

const SILENCE: readonly unknown[] = ["timeout", "client-timeout", "unreachable", "no-client"];
/** Fewer refusals in a row can be a hiccup. */
const STEADY = 3;

/** How a node answered its writes, or its reads of one type. */
interface Habit {
  readonly node: NodeId;
  readonly ofWrites: boolean;
  hasServed: boolean;
  /** The name of the latest error, and how often it came in a row. The count is 0 after a success. */
  error: unknown;
  count: number;
}

/** Whether the node answered, but did not serve the request. */
export function isRefusal(answer: Answer): boolean {
  return !wasServed(answer) && !SILENCE.includes(errorName(answer));
}

/**
 * Learns how nodes answer between the first acknowledged write and the first fault, because followers and standbys may
 * refuse requests by design, and any node can become one. Errors are compared by name, since their texts vary too much.
 */
export class HealthyAnswers implements AnswerRules {
  readonly #nodeCount: number;
  readonly #habits = new Map<string, Habit>();
  /** For each operation type, the nodes that answered it, and those that served it since any node last refused it. */
  readonly #types = new Map<string, Record<"answered" | "serving", Set<NodeId>>>();
  #hasBegun = false;

  /** @param nodeCount the number of nodes that get requests. */
  constructor(nodeCount: number) {
    this.#nodeCount = nodeCount;
  }

  learn(node: NodeId, answer: Answer): void {
    const [type, isServed, ofWrites] = [operationType(answer), wasServed(answer), isWrite(answer)];
    this.#hasBegun ||= ofWrites && answer.type === "ok";
    if (!this.#hasBegun || !(isServed || isRefusal(answer))) return;
    const nodes = this.#types.get(type) ?? { answered: new Set(), serving: new Set() };
    this.#types.set(type, nodes);
    nodes.answered.add(node);
    if (isServed) nodes.serving.add(node);
    else nodes.serving.clear();
    const key = `${node} ${type}`;
    const habit = this.#habits.get(key) ?? {
      node,
      ofWrites,
      hasServed: false,
      error: null,
      count: 0,
    };
    this.#habits.set(key, habit);
    const error = errorName(answer);
    habit.count = isServed ? 0 : error === habit.error ? habit.count + 1 : 1;
    habit.error = error;
    habit.hasServed ||= isServed;
  }

  meaningOf(node: NodeId, failure: Answer): Meaning {
    const { answered, serving } = this.#types.get(operationType(failure)) ?? {};
    const allServed = serving?.size === this.#nodeCount;
    if (!isRefusal(failure)) return allServed ? "unusual" : "unclear";
    const habits = [...this.#habits.values()].filter((it) => it.ofWrites === isWrite(failure));
    const refusing = habits.filter((it) => it.count > 0);
    const alike = refusing.filter((it) => it.error === errorName(failure));
    // A witness or a read-only replica never serves, however few requests it got.
    const isOwnHabit =
      alike.some((it) => it.node === node) &&
      !habits.some((it) => it.node === node && it.hasServed);
    if (isOwnHabit || alike.some((it) => it.count >= STEADY)) return "usual";
    if (alike.length > 0) return "unclear";
    const knowsFollowers = answered?.size === this.#nodeCount && refusing.length > 0;
    return allServed || knowsFollowers ? "unusual" : "unclear";
  }
}
