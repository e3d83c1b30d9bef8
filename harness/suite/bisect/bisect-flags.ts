import { inUnit, positive, text } from "../../options/kinds.ts";
import { option, type ValuesOf } from "../../options/option.ts";
import { JSON_FLAG } from "../../options/run-options.ts";

const REQUIRED = { isPositional: true, isRequired: true } as const;

export const BISECT_FLAGS = {
  suite: option(text("a name"), "the suite that found the violation", REQUIRED),
  job: option(text("a job ID"), "a job ID or a fingerprint", REQUIRED),
  good: option(text("a commit"), "a passing commit", { isRequired: true }),
  bad: option(text("a commit"), "a failing commit", { default: "HEAD" }),
  reproductionRate: option(
    inUnit("fraction", positive(1)),
    "how often the violation reproduces, 0 to 1",
    {
      formerly: "rate",
      defaultText: "as measured by the suite",
    },
  ),
  build: option(
    text("a command", /^/),
    "command that builds a checkout; a commit is skipped if it fails",
    { default: "npm ci --silent && npm run --silent build" },
  ),
  faultline: option(text("a command"), "command that runs Faultline in a checkout", {
    default: "npx faultline",
  }),
  out: option(text("a path"), "suites folder", { default: "results/suites" }),
  ...JSON_FLAG,
};
export type BisectFlags = ValuesOf<typeof BISECT_FLAGS>;
