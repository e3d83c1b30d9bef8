import { expect } from "vitest";
import type { LinearizableArguments } from "../checkers/catalog.ts";
import { matchers } from "./matchers.ts";

declare module "vitest" {
  interface Matchers<T> {
    /** Awaits a Faultline run, and fails with its counterexample unless it is valid. */
    toBeValid: () => Promise<void>;
    /** Fails with a counterexample unless the history is linearizable under the model. */
    toBeLinearizable: (...given: LinearizableArguments) => void;
  }
}

expect.extend(matchers);
