import { SYSTEMS } from "../../../systems-under-test/registry.ts";
import { findNamed } from "../../core/find-named.ts";
import { asJson } from "../../core/text/as-json.ts";
import type { VerdictDocument } from "../../core/verdicts/verdict-document.ts";
import { openRuns } from "../../hunt/run-case.ts";
import { text } from "../../options/kinds.ts";
import { inGroup, option, toggle } from "../../options/option.ts";
import { flagsOf } from "../../options/parse-options.ts";
import { JSON_FLAG, LOGS, RUN_FLAGS } from "../../options/run-options.ts";
import { firstSeed } from "../../run/plan/plan.ts";
import { RUN_DEFAULTS } from "../../run/plan/run-defaults.ts";
import type { RunFlags } from "../../run/plan/run-request.ts";
import { builtInOrGiven } from "../../system/find-system.ts";
import { CHALLENGES, type Challenge, type Limits } from "../challenge/challenges.ts";
import { type Grade, gradeLines, gradesOf } from "../challenge/grade.ts";
import { checkLeniently } from "../challenge/leniency.ts";
import type { Command } from "../command.ts";
import { type ExitCode, exitCodeOf, worstExitCode } from "../exit-code.ts";
import { declareFlags } from "../flags.ts";
import { print, printStatus } from "../output.ts";
import { parseRunFlags } from "../run-flags.ts";
import { runOnce } from "../run-once.ts";

const { bin, initTimeout, out, seed, testCount, topology } = RUN_FLAGS;
const FLAGS = {
  name: option(text("a name"), "the challenge to run (see: faultline list challenges)", {
    isPositional: true,
  }),
  bin: { ...bin, help: "your node program; pass its arguments after --", isRequired: true },
  initTimeout: { ...initTimeout, help: "seconds that your program has to respond to init" },
  testCount: {
    ...testCount,
    help: "number of runs, with consecutive seeds; stops at the first run that does not pass",
  },
  ...inGroup("Faults", {
    hard: toggle(
      "inject partitions more often than Maelstrom does, at the moments most likely to expose bugs",
    ),
  }),
  topology,
  seed,
  out,
  ...JSON_FLAG,
  ...LOGS,
};

export const challengeCommand: Command = {
  builder: (yargs) =>
    declareFlags(yargs, FLAGS)
      .example("$0 challenge 3e --bin ./broadcast", "25 nodes, 100 ms latency, a limit on messages")
      .example("$0 challenge 3c --bin ./broadcast --hard", "catch a program that passes by luck"),
  handler: async (argv) => {
    const challenge = findNamed(
      "challenge",
      String(argv.name),
      CHALLENGES.map((each) => ({ ...each, aliases: [] })),
    );
    process.exitCode = await runChallenge(challenge, argv);
  },
};

interface Result {
  readonly code: ExitCode;
  readonly verdict: VerdictDocument;
  readonly grades: readonly Grade[];
  /** Mistakes in the program that do not fail the challenge. */
  readonly advice: readonly string[];
}

async function runChallenge(
  challenge: Challenge,
  { hard, ...given }: Readonly<Record<string, unknown>>,
): Promise<ExitCode> {
  const faults = hard ? { faultInterval: RUN_DEFAULTS.faultInterval } : { flipFlop: true };
  const { json, seed = firstSeed(), testCount } = flagsOf("challenge")(FLAGS, given);
  const rounds = Array.from({ length: testCount }, (_, test) =>
    challenge.runs.map((settings) => ({ ...faults, ...settings, ...given, seed: seed + test })),
  );
  const results: Result[] = [];
  for (const settings of rounds.flat()) {
    const result = await run(parseRunFlags(settings), challenge.limits);
    results.push(result);
    if (result.code !== 0) break;
  }
  const code = worstExitCode(results.map((result) => result.code));
  if (json) {
    const runs = results.map(({ grades, verdict }) => ({ grades, verdict }));
    print(asJson({ challenge: challenge.name, passed: code === 0, runs }));
  } else print(`${summaryOf(challenge, results, code).join("\n")}\n`);
  return code;
}

async function run(flags: RunFlags, limits: Limits): Promise<Result> {
  const system = builtInOrGiven(flags, SYSTEMS);
  const { caseAt, driver } = await openRuns(flags, { system }, printStatus);
  const testCase = await caseAt(firstSeed(flags));
  const { code, history, verdict } = await runOnce(testCase, driver, flags);
  const lenient =
    code === 1 || code === 2 ? await checkLeniently(verdict, history, testCase) : null;
  const finalVerdict = lenient?.verdict ?? verdict;
  const grades = gradesOf(finalVerdict, limits);
  const isMet = grades.every((grade) => grade.isMet);
  return {
    code: worstExitCode([lenient ? exitCodeOf(finalVerdict) : code, isMet ? 0 : 1]),
    verdict: finalVerdict,
    grades,
    advice: lenient?.advice ?? [],
  };
}

function summaryOf(
  { name, summary }: Challenge,
  results: readonly Result[],
  code: ExitCode,
): readonly string[] {
  const last = results.at(-1);
  const missing = last?.grades.filter(({ isMet }) => !isMet).map(({ what }) => what) ?? [];
  const why = last?.verdict.valid === true ? missing.join("; ") : `${last?.verdict.reason}`;
  return [
    "",
    code === 0
      ? `✓ Challenge ${name} passed: ${summary}.`
      : `✗ Challenge ${name} not passed: ${why}`,
    ...results.flatMap(({ grades }) => gradeLines(grades)),
    ...new Set(results.flatMap(({ advice }) => advice.map((line) => `  ${line}`))),
  ];
}
