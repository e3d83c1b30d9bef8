import { expect } from "vitest";
import { matchers } from "./matchers.ts";

declare module "vitest" {
  interface Matchers<T> {
    /** Waits for a run of Faultline, and fails with its proof. */
    toBeValid: () => Promise<void>;
  }
}

expect.extend(matchers);
