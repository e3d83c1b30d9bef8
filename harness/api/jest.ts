import type { LinearizableArguments } from "../checkers/catalog.ts";
import { matchers } from "./matchers.ts";

declare global {
  namespace jest {
    interface Matchers<R> {
      /** Awaits a Faultline run, and fails with its counterexample unless it is valid. */
      toBeValid(): Promise<R>;
      /** Fails with a counterexample unless the history is linearizable under the model. */
      toBeLinearizable(...given: LinearizableArguments): R;
    }
  }
}

const { expect } = globalThis as unknown as {
  readonly expect: { extend(added: typeof matchers): void };
};
expect.extend(matchers);
