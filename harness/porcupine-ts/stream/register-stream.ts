import type { Model, RegisterAction, RegisterView, Value } from "../model.ts";
import {
  type Chain,
  type Cluster,
  conflictWithin,
  contradict,
  firstReturn,
  lastCall,
  type Running,
} from "./chains.ts";
import {
  cycleViolation,
  doubleCasViolation,
  impossibleViolation,
  orderViolation,
  type StreamViolation,
  valueViolation,
} from "./violation.ts";

export type StreamVerdict =
  | { readonly result: "ok" }
  | ({ readonly result: "illegal" } & StreamViolation)
  /** The history needs a search, which a stream cannot do. */
  | { readonly result: "unknown"; readonly reason: string };

/**
 * Checks the history of one register incrementally. Pass it calls and returns in the order in which they happen. It
 * keeps only the open operations, those that never returned, a few recent values, and the set of all written values.
 *
 * After each event, `verdict` matches the result of `check` for the events so far. The verdict is unknown if a value is
 * written twice, or if a failed compare-and-set does not report the value that it found.
 *
 * The algorithm is an incremental version of `zones/` (Gibbons and Korach, "Testing shared memories", 1997). Let T be
 * the call time of the oldest open operation. A value A can be forgotten once another value B is known to follow A and
 * to have been written before T. An operation that returns later and observes A would have to come both before and
 * after B. Observing a forgotten value is therefore always a violation.
 */
export class RegisterStream<State, Input, Output> {
  verdict: StreamVerdict = { result: "ok" };
  readonly #model: Model<State, Input, Output>;
  readonly #view: RegisterView<Input, Output>;
  readonly #open = new Map<number, Running<Input, Output>>();
  readonly #values = new Map<Value, Cluster<Input, Output>>();
  readonly #written = new Set<Value>();
  readonly #chains = new Set<Chain<Input, Output>>();
  /** The forgotten chain with the latest call. */
  #forgotten: Chain<Input, Output> | null = null;
  #time = 0;

  /** @throws RangeError if the model is not a register. */
  constructor(model: Model<State, Input, Output>) {
    if (!model.register)
      throw new RangeError(`RegisterStream needs a register model, not ${model.name}; use check()`);
    this.#model = model;
    this.#view = model.register;
    const { initial } = this.#view;
    this.#addValue(initial, null, undefined);
    this.#takeEffect(this.#values.get(initial) as Cluster<Input, Output>);
  }

  /** The number of values whose operations are still in memory. */
  get heldCount(): number {
    return this.#values.size;
  }

  /** Records a call. `id` must differ from the ids of all open operations. */
  call(id: number, input: Input, process?: number | string): void {
    if (this.verdict.result !== "ok") return;
    if (this.#open.has(id))
      throw new RangeError(`Operation ${id} is already open; use a unique id`);
    const call = ++this.#time;
    const named = process === undefined ? {} : { process };
    const operation: Running<Input, Output> = { id, ...named, input, call, return: null };
    this.#open.set(id, operation);
    const action = this.#view.action(input, undefined);
    if (action.kind === "write") this.#addValue(action.value, operation, undefined);
    else if (action.kind === "cas") this.#addValue(action.to, operation, action.from);
  }

  /** Records that the operation returned `output`. */
  return(id: number, output: Output): void {
    const operation = this.#end(id);
    if (!operation) return;
    operation.output = output;
    operation.return = ++this.#time;
    const action = this.#view.action(operation.input, output);
    const produced = this.#producedBy(operation);
    if (produced && action.kind !== "write" && action.kind !== "cas") this.#withdraw(produced);
    this.#checkReturn(operation, action);
    if (this.verdict.result === "ok") this.#forget();
  }

  /** Records that the operation will never return. It may take effect at any later time, or not at all. */
  crash(id: number): void {
    if (this.#end(id)) this.#forget();
  }

  /** Records that the operation definitely did not take effect and never will. */
  withdraw(id: number): void {
    const operation = this.#end(id);
    const produced = operation && this.#producedBy(operation);
    if (produced) this.#withdraw(produced);
    if (this.verdict.result === "ok") this.#forget();
  }

  #end(id: number): Running<Input, Output> | null {
    if (this.verdict.result !== "ok") return null;
    const operation = this.#open.get(id);
    if (!operation) throw new RangeError(`Operation ${id} is not open; record its call first`);
    this.#open.delete(id);
    return operation;
  }

  #checkReturn(operation: Running<Input, Output>, action: RegisterAction): void {
    switch (action.kind) {
      case "read":
        this.#observe(action.value, operation);
        break;
      case "write":
        this.#observe(action.value, operation);
        break;
      case "cas":
        this.#observe(action.to, operation);
        break;
      case "differs":
        this.#giveUp(`operation ${operation.id} did not report which value it found`);
        break;
      case "impossible":
        this.#reportViolation(impossibleViolation(this.#model, operation, action.why));
        break;
    }
  }

  /** Records that `operation`, which just returned, wrote or observed `value`. */
  #observe(value: Value, operation: Running<Input, Output>): void {
    const cluster = this.#values.get(value);
    if (!cluster) {
      this.#reportViolation(
        valueViolation(this.#model, this.#view, operation, value, this.#written.has(value)),
      );
      return;
    }
    if (!this.#takeEffect(cluster)) return;
    cluster.first ??= operation;
    if (operation.call > lastCall(cluster)) cluster.last = operation;
    const chain = cluster.chain as Chain<Input, Output>;
    if (firstReturn(cluster) < firstReturn(chain.first)) chain.first = cluster;
    if (lastCall(cluster) > lastCall(chain.last)) chain.last = cluster;
    this.#lookForConflict(cluster, chain);
  }

  /** Adds a value that is now known to have been written to its chain, after the values that it replaced. */
  #takeEffect(cluster: Cluster<Input, Output>): boolean {
    const waiting: Cluster<Input, Output>[] = [];
    for (let current = cluster; !current.chain; ) {
      if (waiting.includes(current)) {
        this.#reportViolation(cycleViolation(this.#model, this.#view, waiting));
        return false;
      }
      waiting.push(current);
      if (current.from === undefined) break;
      const before = this.#valueBefore(current);
      if (!before) return false;
      current = before;
    }
    for (const next of waiting.reverse()) if (!this.#link(next)) return false;
    return true;
  }

  /** The cluster of the value that a successful compare-and-set replaced. */
  #valueBefore({ from = null, producer }: Cluster<Input, Output>): Cluster<Input, Output> | null {
    const before = this.#values.get(from);
    if (before) return before;
    const operation = producer as Running<Input, Output>;
    this.#reportViolation(
      valueViolation(this.#model, this.#view, operation, from, this.#written.has(from)),
    );
    return null;
  }

  #link(cluster: Cluster<Input, Output>): boolean {
    if (cluster.from === undefined) {
      cluster.chain = { clusters: [cluster], gone: null, first: cluster, last: cluster };
      this.#chains.add(cluster.chain);
      return true;
    }
    const before = this.#values.get(cluster.from) as Cluster<Input, Output>;
    if (before.next) {
      this.#reportViolation(doubleCasViolation(this.#model, this.#view, before, cluster));
      return false;
    }
    const chain = before.chain as Chain<Input, Output>;
    before.next = cluster;
    cluster.chain = chain;
    chain.clusters.push(cluster);
    if (lastCall(cluster) > lastCall(chain.last)) chain.last = cluster;
    this.#lookForConflict(cluster, chain);
    return this.verdict.result === "ok";
  }

  #lookForConflict(changed: Cluster<Input, Output>, chain: Chain<Input, Output>): void {
    const within = conflictWithin(changed);
    if (within) {
      this.#reportViolation(orderViolation(this.#model, this.#view, within.left, within.right));
      return;
    }
    for (const other of this.#chains) {
      if (other === chain || !contradict(chain, other)) continue;
      this.#reportViolation(
        orderViolation(this.#model, this.#view, chain.first, other.last, other.first, chain.last),
      );
      return;
    }
    const forgotten = this.#forgotten;
    if (forgotten && firstReturn(chain.first) < lastCall(forgotten.last))
      this.#reportViolation(
        orderViolation(
          this.#model,
          this.#view,
          chain.first,
          forgotten.last,
          forgotten.first,
          chain.last,
        ),
      );
  }

  #addValue(value: Value, producer: Running<Input, Output> | null, from: Value | undefined): void {
    if (this.#written.has(value)) {
      this.#giveUp(`${this.#view.describeValue(value)} is written twice`);
      return;
    }
    this.#written.add(value);
    const cluster = { value, producer, from, first: null, last: producer, chain: null, next: null };
    this.#values.set(value, cluster);
  }

  #producedBy(operation: Running<Input, Output>): Cluster<Input, Output> | null {
    const action = this.#view.action(operation.input, undefined);
    if (action.kind !== "write" && action.kind !== "cas") return null;
    const cluster = this.#values.get(action.kind === "write" ? action.value : action.to);
    return cluster?.producer === operation ? cluster : null;
  }

  /** Removes a value whose producer did not take effect. Any operation that observed the value is a violation. */
  #withdraw({ value, first, chain, next }: Cluster<Input, Output>): void {
    const witness = first ?? next?.producer;
    if (chain && witness)
      this.#reportViolation(valueViolation(this.#model, this.#view, witness, value, false));
    this.#values.delete(value);
    this.#written.delete(value);
  }

  /** Drops the values that no operation can legally observe anymore. */
  #forget(): void {
    const oldest = this.#open.values().next().value?.call ?? this.#time + 1;
    for (const chain of this.#chains) {
      this.#shorten(chain, oldest);
      if (!this.#isOver(chain, oldest)) continue;
      for (const { value } of chain.clusters) this.#values.delete(value);
      this.#chains.delete(chain);
      const forgotten = this.#forgotten;
      if (!forgotten || lastCall(chain.last) > lastCall(forgotten.last)) this.#forgotten = chain;
    }
  }

  /** Drops a value from a chain if a later value in the chain was written before the oldest open call. */
  #shorten(chain: Chain<Input, Output>, oldest: number): void {
    let keepFrom = chain.clusters.length - 1;
    while (keepFrom > 0 && !(firstReturn(at(chain, keepFrom)) < oldest)) keepFrom--;
    if (keepFrom === 0) return;
    for (const cluster of chain.clusters.slice(0, keepFrom)) {
      this.#values.delete(cluster.value);
      if (!chain.gone || lastCall(cluster) > lastCall(chain.gone)) chain.gone = cluster;
    }
    chain.clusters = chain.clusters.slice(keepFrom);
  }

  #isOver(chain: Chain<Input, Output>, oldest: number): boolean {
    const first = firstReturn(chain.first);
    const forgotten = this.#forgotten;
    if (forgotten && first < lastCall(forgotten.last)) return true;
    for (const other of this.#chains) {
      if (other === chain) continue;
      if (first < lastCall(other.last) && firstReturn(other.first) < oldest) return true;
    }
    return false;
  }

  #giveUp(reason: string): void {
    if (this.verdict.result === "ok") this.verdict = { result: "unknown", reason };
  }

  #reportViolation(violation: StreamViolation): void {
    if (this.verdict.result === "ok") this.verdict = { result: "illegal", ...violation };
  }
}

function at<I, O>(chain: Chain<I, O>, position: number): Cluster<I, O> {
  return chain.clusters[position] as Cluster<I, O>;
}
