import { matchers } from "./matchers.ts";

declare global {
  namespace jest {
    interface Matchers<R> {
      /** Waits for a run of Faultline, and fails with its proof. */
      toBeValid(): Promise<R>;
    }
  }
}

const { expect } = globalThis as unknown as {
  readonly expect: { extend(added: typeof matchers): void };
};
expect.extend(matchers);
