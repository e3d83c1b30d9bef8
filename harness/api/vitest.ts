import { expect } from "vitest";
import { matchers } from "./matchers.ts";

declare module "vitest" {
  interface Matchers<T> {
    /** Awaits a Faultline run, and fails with its counterexample unless it is valid. */
    toBeValid: () => Promise<void>;
  }
}

expect.extend(matchers);
