import type { Model, RegisterAction, Value } from "../model.ts";
import { type Operation, outputOf } from "../operation.ts";
import { type Step, step } from "../step.ts";

/** How explanations speak of operations. */
export class Names<State, Input, Output> {
  readonly #model: Model<State, Input, Output>;
  readonly #operations: readonly Operation<Input, Output>[];

  constructor(model: Model<State, Input, Output>, operations: readonly Operation<Input, Output>[]) {
    this.#model = model;
    this.#operations = operations;
  }

  /** `read 17`: the first word of its description and its id. */
  short(member: number): Step {
    return step`${this.#firstWord(member)} ${this.#id(member)}`;
  }

  /** To go on from: `write 4 of 5`, `cas 9 from 1 to 2`, `read 17, which returned 3,`. */
  noun(member: number): Step {
    const action = this.#action(member);
    if (action?.kind !== "read" && action?.kind !== "differs") return this.claim(member);
    return step`${this.short(member)}, which${this.#predicate(member, action)},`;
  }

  /** `read 17 returned 3`, `write 4 of 5`, `cas 9 from 1 to 2`. */
  claim(member: number): Step {
    const action = this.#action(member);
    return action
      ? step`${this.short(member)}${this.#predicate(member, action)}`
      : step`operation ${this.#id(member)} was ${shorten(this.#description(member))}`;
  }

  /** What follows the name of a register operation, with a space in front. */
  #predicate(member: number, action: RegisterAction): string {
    const word = this.#firstWord(member);
    switch (action.kind) {
      case "read":
        return ` ${word === "read" ? "returned" : "found"} ${this.value(action.value)}`;
      case "differs":
        return ` found another value than ${this.value(action.value)}`;
      case "write":
        return word === "delete" ? "" : ` of ${this.value(action.value)}`;
      case "cas":
        return ` from ${this.value(action.from)} to ${this.value(action.to)}`;
      case "impossible":
        return " contradicts itself";
    }
  }

  /** The value that a register operation read or found: what it depends on. */
  found(member: number): string {
    const action = this.#action(member);
    if (action?.kind === "read" || action?.kind === "differs") return this.value(action.value);
    return action?.kind === "cas" ? this.value(action.from) : "";
  }

  /** The value that was there right after it: what a write or cas left, or what a read saw. */
  left(member: number): string {
    const action = this.#action(member);
    if (action?.kind === "read" || action?.kind === "write") return this.value(action.value);
    return action?.kind === "cas" ? this.value(action.to) : "";
  }

  value(value: Value): string {
    return this.#model.register?.describeValue(value) ?? String(value);
  }

  #id(member: number): Step {
    return [{ id: this.#operation(member).id }];
  }

  #firstWord(member: number): string {
    return this.#description(member).split(" ")[0] as string;
  }

  #description(member: number): string {
    const operation = this.#operation(member);
    return this.#model.describeOperation(operation.input, outputOf(operation));
  }

  #action(member: number): RegisterAction | undefined {
    const operation = this.#operation(member);
    return this.#model.register?.action(operation.input, outputOf(operation));
  }

  #operation(member: number): Operation<Input, Output> {
    return this.#operations[member] as Operation<Input, Output>;
  }
}

const MOST_CHARACTERS = 100;

export function shorten(text: string): string {
  return text.length <= MOST_CHARACTERS ? text : `${text.slice(0, MOST_CHARACTERS)}...`;
}
