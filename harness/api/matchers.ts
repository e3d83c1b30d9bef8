import { relative } from "node:path";
import { shellWord } from "../run/plan/run-arguments.ts";
import { testCommand } from "./command-to-repeat.ts";
import type { RunResult } from "./run-result.ts";

/** What vitest and Jest tell a matcher. */
interface MatcherState {
  readonly isNot?: boolean;
  readonly testPath?: string | undefined;
  readonly currentTestName?: string | undefined;
}

/** What {@link run}, `check` and their like give. */
type Judged = Pick<RunResult, "summary" | "valid"> & Partial<Pick<RunResult, "verdict">>;

interface Matched {
  readonly pass: boolean;
  message(): string;
}

/** For `expect.extend`, where neither `faultline/vitest` nor `faultline/jest` does it. */
export const matchers = {
  /** Waits for a run, and fails with its proof. A run that proves too little fails under `not` too. */
  async toBeValid(this: MatcherState, received: Judged | Promise<Judged>): Promise<Matched> {
    const { summary, valid, verdict } = await received;
    return {
      pass: valid === "unknown" ? this.isNot === true : valid,
      message: () =>
        verdict === undefined
          ? summary
          : summary.replace(testCommand(verdict.seed), (it) => `${it}${testOf(this)}`),
    };
  },
};

/** Its file, and its name without those of its groups. */
function testOf({ currentTestName, testPath }: MatcherState): string {
  const name = currentTestName?.split(" > ").at(-1);
  const words = [
    ...(testPath === undefined ? [] : [relative(process.cwd(), testPath)]),
    ...(name === undefined ? [] : ["-t", name]),
  ];
  return words.map((word) => ` ${shellWord(word)}`).join("");
}
