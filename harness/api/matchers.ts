import { relative } from "node:path";
import {
  type LinearizableArguments,
  linearizabilityOf,
  type Recorded,
} from "../checkers/catalog.ts";
import { shellWord } from "../options/command-line.ts";
import { type RunResult, testCommand } from "./run-result.ts";

/** The context that vitest and Jest pass to a matcher. */
interface MatcherState {
  readonly isNot?: boolean;
  readonly testPath?: string | undefined;
  readonly currentTestName?: string | undefined;
}

/** The result of {@link run}, `check`, `hunt` or a similar function. */
type Checked = Pick<RunResult, "summary" | "valid"> & Partial<Pick<RunResult, "verdict">>;

interface Matched {
  readonly pass: boolean;
  message(): string;
}

/** Pass this to `expect.extend` if you use neither `faultline/vitest` nor `faultline/jest`. */
export const matchers = {
  /** Awaits a run, and fails with its counterexample. An inconclusive run fails even with `not`. */
  async toBeValid(this: MatcherState, received: Checked | Promise<Checked>): Promise<Matched> {
    const { summary, valid, verdict } = await received;
    return {
      pass: valid === "unknown" ? this.isNot === true : valid,
      message: () =>
        verdict === undefined
          ? summary
          : summary.replace(testCommand(verdict.seed), (it) => `${it}${testArguments(this)}`),
    };
  },

  /** Checks a run, its history, or an array of Porcupine operations or events. Undecided fails even with `not`. */
  toBeLinearizable(
    this: MatcherState,
    received: Recorded,
    ...rest: LinearizableArguments
  ): Matched {
    const { message, valid } = linearizabilityOf(received, ...rest);
    return { pass: valid === "unknown" ? this.isNot === true : valid, message: () => message };
  },
};

/** The arguments that select the current test: its file, and its name without the enclosing `describe` names. */
function testArguments({ currentTestName, testPath }: MatcherState): string {
  const name = currentTestName?.split(" > ").at(-1);
  const words = [
    ...(testPath === undefined ? [] : [relative(process.cwd(), testPath)]),
    ...(name === undefined ? [] : ["-t", name]),
  ];
  return words.map((word) => ` ${shellWord(word)}`).join("");
}
