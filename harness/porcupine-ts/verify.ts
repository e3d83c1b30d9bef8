import type { Model } from "./model.ts";
import { type Operation, outputOf } from "./operation.ts";

/**
 * Returns the reason why `order` is not a linearization of `operations`, or null if it is one. The code is deliberately
 * simple, so that you can verify an `ok` without trusting the checker. Pass one partition at a time.
 */
export function whyNotLinearization<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  order: readonly Operation<Input, Output>[],
): string | null {
  const placed = new Set(order);
  if (placed.size !== order.length) return "the order contains an operation twice";
  const known = new Set(operations);
  for (const operation of order) {
    if (!known.has(operation)) return `operation ${operation.id} is not in the history`;
  }
  for (const operation of operations) {
    if (operation.return !== null && !placed.has(operation))
      return `operation ${operation.id} returned, but is missing from the order`;
  }
  let state = model.init;
  let latestCall = Number.NEGATIVE_INFINITY;
  for (const operation of order) {
    latestCall = Math.max(latestCall, operation.call);
    if (operation.return !== null && operation.return < latestCall) {
      return `operation ${operation.id} is ordered after an operation that was invoked after it completed`;
    }
    const next = model.step(state, operation.input, outputOf(operation));
    if (next === null) return `operation ${operation.id} is illegal at its position in the order`;
    state = next;
  }
  return null;
}
