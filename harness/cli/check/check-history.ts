import { withoutNilReads } from "../../checkers/consistency/register-history/nil-reads.ts";
import { explained } from "../../checkers/explained.ts";
import { LINEARIZABLE } from "../../checkers/linearizability/linearizable.ts";
import type { NamedChecker } from "../../checkers/named-checker.ts";
import { CHECKERS } from "../../checkers/registry.ts";
import { transactionModelsNamed } from "../../checkers/transactions/transaction-models.ts";
import { UsageError } from "../../core/errors.ts";
import { findNamed } from "../../core/find-named.ts";
import type { History } from "../../core/history/history.ts";
import { CHECKER_MEMORY_MB } from "../../core/plans/limits.ts";
import type { Json } from "../../core/values/json.ts";
import { withLines } from "../../core/verdicts/render.ts";
import { withSkipped } from "../../core/verdicts/verdict.ts";
import { jsonl } from "../../history/formats/jsonl.ts";
import { jsonIn } from "../../history/reading/json-entry.ts";
import { readHistory } from "../../history/reading/read-history.ts";
import { checkStream } from "../../run/check/check-stream.ts";
import {
  chooseChecker,
  isOfRegisters,
  type Selection,
  selectionFor,
} from "../../run/check/choose-checker.ts";
import { REGISTERS } from "../../run/check/data-type.ts";
import {
  choiceOf,
  type GivenOptions,
  modelNamed,
  namesOf,
  unusedOptions,
} from "../../run/check/given-options.ts";
import { type CheckedHistory, surveyFile, surveyFor } from "../../run/check/survey-file.ts";
import { claimsOn, parseClaims } from "../../run/claims.ts";
import type { ExitCode } from "../exit-code.ts";
import { printStatus } from "../output.ts";
import type { CheckFlags } from "./check-flags.ts";
import { printReport, type Report } from "./check-report.ts";

const DEFAULT_TIMEOUT_S = 60;

/** Runs one checker on one history: from a file, or from stdin if `file` is null. */
export async function checkHistory(flags: CheckFlags, file: string | null): Promise<ExitCode> {
  const named =
    flags.checker === undefined ? undefined : findNamed("checker", flags.checker, CHECKERS);
  const given = givenIn(flags);
  // Reject invalid options before reading a long file.
  if (named !== undefined) unusedOptions([named], given);
  const initial = given.initial ?? null;
  const reading = { format: flags.format, keyIn: flags.keyIn, fields: flags.field, ops: flags.op };
  const how = { ...reading, model: given.model, nilReads: flags.nilReads };
  const prepared = (selection: Selection) => prepare(selection, flags, given, file);
  const asRegisters = () => prepared(selectionFor(() => REGISTERS, "", named, given));
  const timeoutMs = timeoutMsOf(flags);
  const streams = mayStream(named, given);
  const checkFile = async (path: string, name = path): Promise<Report | CheckedHistory> => {
    const check = async (history: History) => (await asRegisters()).check(history);
    const surveyed = streams
      ? await surveyFile({ path, name, flags: how, initial, timeoutMs, check })
      : null;
    if (surveyed !== null) return surveyed;
    const read = await readHistory(path, { ...reading, name });
    const selection = chooseChecker(read, named, given);
    const checker = await prepared(selection);
    const dropsNilReads = flags.nilReads !== "value" && isOfRegisters(selection);
    const history = dropsNilReads ? withoutNilReads(read, initial) : read;
    const result = withSkipped(await checker.check(history), history.facts.setAside);
    const operationCount = history.columns.count;
    return { ...checker.about, result: withLines(result, history), operationCount };
  };
  const isOfLines = (flags.format ?? jsonl.name) === jsonl.name;
  const checked = await (file === null
    ? checkStream({
        input: process.stdin,
        initial,
        checkFile,
        reading,
        printStatus,
        survey: streams && isOfLines ? surveyFor(how, initial, timeoutMs) : null,
      })
    : checkFile(file));
  const report = "checker" in checked ? checked : { ...(await asRegisters()).about, ...checked };
  return printReport(flags, file ?? "stdin", report);
}

/** Whether a history of registers would go to `linearizable`, which can check it without holding it in memory. */
function mayStream(named: NamedChecker | undefined, given: GivenOptions): boolean {
  if (named !== undefined) return named === LINEARIZABLE;
  return namesOf(given).every((option) => LINEARIZABLE.uses?.includes(option));
}

/** The selected checker with its options, and what the report says about it. */
async function prepare(
  selection: Selection,
  flags: CheckFlags,
  given: GivenOptions,
  file: string | null,
) {
  const { checker, chosen, model } = selection;
  const warnings = [
    ...unusedOptions([checker], given, model),
    ...unusedNilReads(selection, flags, given),
  ];
  const loadRegistry = async () =>
    (await import("../../../systems-under-test/registry.ts")).SYSTEMS;
  const claims = checker.uses?.includes("claims")
    ? await claimsOn(file, flags.claims, loadRegistry)
    : null;
  const choice = choiceOf({ ...given, claims: claims?.models ?? undefined }, model);
  const onlyMeasures = checker.onlyMeasures?.(choice) ?? false;
  const budget = { timeoutMs: timeoutMsOf(flags), memoryMb: CHECKER_MEMORY_MB };
  return {
    about: { checker: checker.name, chosen, claims, onlyMeasures, warnings },
    async check(history: History) {
      const instance = checker.create(choice);
      return explained(instance, await instance.check(history, budget));
    },
  };
}

function timeoutMsOf({ checkerTimeout = DEFAULT_TIMEOUT_S }: CheckFlags): number {
  return checkerTimeout * 1_000;
}

function unusedNilReads(
  selection: Selection,
  { nilReads }: CheckFlags,
  { initial = null }: GivenOptions,
): readonly string[] {
  if (nilReads === undefined) return [];
  if (!isOfRegisters(selection))
    return [`--nil-reads ${nilReads} is ignored: it applies only to registers.`];
  if (nilReads === "value" || initial !== null) return [];
  return [
    "--nil-reads unknown is ignored: registers start as nil, so a read of nil is checked. Set another initial value with --initial.",
  ];
}

function givenIn(flags: CheckFlags): GivenOptions {
  const { claims, consistencyModels, initial, linearizableKeys, sequentialKeys, wfrKeys } = flags;
  const assumes = wfrKeys || sequentialKeys || linearizableKeys;
  return {
    model: modelNamed(flags.model),
    initial: initial === undefined ? undefined : parseInitial(initial),
    claims: claims === undefined ? undefined : parseClaims(claims),
    consistencyModels:
      consistencyModels === undefined ? undefined : transactionModelsNamed(consistencyModels),
    assumptions: assumes ? { wfrKeys, sequentialKeys, linearizableKeys } : undefined,
    allowNegativeBalances: flags.allowNegativeBalances || undefined,
    totalAmount: flags.totalAmount,
  };
}

function parseInitial(text: string): Json {
  const value = jsonIn(text);
  if (!(value instanceof SyntaxError)) return value;
  throw new UsageError(`--initial ${text}: ${value.message}`, {
    cause: value,
    hint: 'Give a JSON value, such as 0, null or "\\"text\\"".',
  });
}
