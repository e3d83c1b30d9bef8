import { describe, it } from "vitest";
import { checkSuitePages } from "./testing/check-suite-pages.ts";

/** The output folder of `faultline suite run smoke` in a fresh checkout, as set by `.ci/run`. */
const folder = process.env.FAULTLINE_SMOKE;

describe.skipIf(folder === undefined)(
  `the output of the smoke suite${folder === undefined ? " (FAULTLINE_SMOKE is not set)" : ""}`,
  () => {
    it("shows a passing suite run with working pages", () =>
      checkSuitePages(String(folder), "smoke"));
  },
);
