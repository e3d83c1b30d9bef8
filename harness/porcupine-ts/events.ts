import type { Operation } from "./operation.ts";

interface EventFacts {
  /** Identifies the operation. A call and its return have the same id. */
  readonly id: number;
  /** Set it on all events, from one clock, or on none. Without times, the order of the list is used. */
  readonly time?: number;
}

export interface CallEvent<Input> extends EventFacts {
  readonly kind: "call";
  readonly process?: number | string;
  readonly value: Input;
}

export interface ReturnEvent<Output> extends EventFacts {
  readonly kind: "return";
  /** The operation's output. */
  readonly value?: Output;
}

export type HistoryEvent<Input, Output> = CallEvent<Input> | ReturnEvent<Output>;

/**
 * Pairs call and return events, listed in the order in which they happened, into operations. A call without a return
 * becomes an operation that never returned.
 * @returns the operations in call order.
 * @throws RangeError for a return without a call, a duplicate id, or if only some events have a time.
 */
export function operationsOf<Input, Output>(
  events: readonly HistoryEvent<Input, Output>[],
): readonly Operation<Input, Output>[] {
  const operations = new Map<number, Operation<Input, Output>>();
  const timed = events[0]?.time !== undefined;
  for (const [position, event] of events.entries()) {
    const { kind, id, time } = event;
    const fail = (problem: string): never => {
      throw new RangeError(`Event ${position} (${kind} of operation ${id}): ${problem}`);
    };
    if ((time !== undefined) !== timed)
      fail(`it has ${timed ? "no" : "a"} time, unlike the first event; time all events or none`);
    const at = time ?? position;
    const called = operations.get(id);
    if (event.kind === "call") {
      if (called) fail("the id is already in use; give every operation a unique id");
      const { process, value: input } = event;
      const name = process === undefined ? {} : { process };
      operations.set(id, { id, ...name, input, call: at, return: null });
    } else {
      if (!called) return fail("there is no earlier call with this id; list the call first");
      if (called.return !== null) fail("the operation already returned; list only one return");
      const output = event.value === undefined ? {} : { output: event.value };
      operations.set(id, { ...called, ...output, return: at });
    }
  }
  return [...operations.values()];
}
