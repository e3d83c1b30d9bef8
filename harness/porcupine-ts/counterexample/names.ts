import type { Model, RegisterAction, Value } from "../model.ts";
import { type Operation, outputOf } from "../operation.ts";
import { type Step, step } from "../step.ts";

/** Formats operations for explanations. */
export class Names<State, Input, Output> {
  readonly #model: Model<State, Input, Output>;
  readonly #operations: readonly Operation<Input, Output>[];

  constructor(model: Model<State, Input, Output>, operations: readonly Operation<Input, Output>[]) {
    this.#model = model;
    this.#operations = operations;
  }

  /** The first word of the operation's description, and its id: `read 17`. */
  short(member: number): Step {
    return step`${this.#firstWord(member)} ${this.#id(member)}`;
  }

  /** The subject of a sentence: `read 17, which returned 3,`, or `operation 17 (pop -> 3)` for other models. */
  noun(member: number): Step {
    const action = this.#action(member);
    if (action) return step`${this.short(member)}, which${this.#predicate(member, action)},`;
    const [id, text] = [this.#id(member), shorten(this.#description(member))];
    return this.#model.describeId ? step`${text} ${id}` : step`operation ${id} (${text})`;
  }

  /** A clause about a register operation: `read 17 returned 3`, `write 4 wrote 5`, `cas 9 changed 1 to 2`. */
  claim(member: number): Step {
    const action = this.#action(member);
    return action
      ? step`${this.short(member)}${this.#predicate(member, action)}`
      : this.noun(member);
  }

  /** The verb phrase for a register operation, with a leading space. */
  #predicate(member: number, action: RegisterAction): string {
    const word = this.#firstWord(member);
    switch (action.kind) {
      case "read":
        return ` ${word === "read" ? "returned" : "found"} ${this.value(action.value)}`;
      case "differs":
        return ` found a value other than ${this.value(action.value)}`;
      case "write":
        return word === "delete" ? " deleted the value" : ` wrote ${this.value(action.value)}`;
      case "cas":
        return ` changed ${this.value(action.from)} to ${this.value(action.to)}`;
      case "impossible":
        return " contradicts itself";
    }
  }

  /** The value that a register operation read or compared against. */
  found(member: number): string {
    const action = this.#action(member);
    if (action?.kind === "read" || action?.kind === "differs") return this.value(action.value);
    return action?.kind === "cas" ? this.value(action.from) : "";
  }

  /** The register's value right after the operation: what a write or cas stored, or what a read returned. */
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
