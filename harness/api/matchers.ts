import { relative } from "node:path";
import { type CheckOptions, checkHistory, type RecordedHistory } from "porcupine-ts";
import { modelNamed } from "../checkers/file/given-options.ts";
import { type AnyModel, completeModel } from "../checkers/linearizability/custom-model.ts";
import { checkLinearizable } from "../checkers/linearizability/linearizable.ts";
import type { LinearizableModelName } from "../checkers/linearizability/models.ts";
import { UsageError } from "../core/errors.ts";
import type { History } from "../core/history/history.ts";
import { CHECKER_MEMORY_MB } from "../core/plans/limits.ts";
import type { Json } from "../core/values/json.ts";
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

/** The arguments of `toBeLinearizable`. The default model is `cas-register`; `initial` applies to named models. */
export type LinearizableArguments = [
  model?: LinearizableModelName | AnyModel,
  options?: CheckOptions & { readonly initial?: Json },
];

type Recorded = History | Pick<RunResult, "history"> | RecordedHistory<unknown, Json>;

const TIMEOUT_MS = 60_000;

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

function linearizabilityOf(
  received: Recorded,
  ...[model = "cas-register", options = {}]: LinearizableArguments
): Pick<RunResult, "valid"> & { readonly message: string } {
  if (Array.isArray(received) && typeof model !== "string") {
    const { message, result } = checkHistory(received, completeModel(model), options);
    return { message, valid: result === "unknown" ? result : result === "ok" };
  }
  const history = (received as Partial<RunResult> | null)?.history ?? (received as History | null);
  if (history?.operations === undefined)
    throw new UsageError(
      "toBeLinearizable needs a run or its history, or else an array of operations and a model object",
      { hint: "Await the run first: expect(await recordHistory(...)).toBeLinearizable()." },
    );
  if (typeof model === "string") modelNamed(model);
  const { initial = null, memoryMb = CHECKER_MEMORY_MB, timeoutMs = TIMEOUT_MS } = options;
  const result = checkLinearizable(history, { model, initial }, { memoryMb, timeoutMs });
  const { findings = [], reason = "The history is linearizable.", valid } = result;
  const details = findings.map((it) => it.message).filter((it) => !reason.endsWith(it));
  return { valid, message: [reason, ...details].join("\n\n") };
}

/** The arguments that select the current test: its file, and its name without the enclosing `describe` names. */
function testArguments({ currentTestName, testPath }: MatcherState): string {
  const name = currentTestName?.split(" > ").at(-1);
  const words = [
    ...(testPath === undefined ? [] : [relative(process.cwd(), testPath)]),
    ...(name === undefined ? [] : ["-t", name]),
  ];
  return words.map((word) => ` ${shellWord(word)}`).join("");
}
