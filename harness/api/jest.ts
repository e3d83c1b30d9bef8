import { matchers } from "./matchers.ts";

declare global {
  namespace jest {
    interface Matchers<R> {
      /** Awaits a Faultline run, and fails with its counterexample unless it is valid. */
      toBeValid(): Promise<R>;
    }
  }
}

const { expect } = globalThis as unknown as {
  readonly expect: { extend(added: typeof matchers): void };
};
expect.extend(matchers);
