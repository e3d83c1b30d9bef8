import { explained } from "../../checkers/explained.ts";
import { type LinearizableModelName, MODELS } from "../../checkers/linearizable/models.ts";
import type { CheckerChoice, NamedChecker } from "../../checkers/named-checker.ts";
import { withoutNilReads } from "../../checkers/register-history/nil-reads.ts";
import type { RegisterAssumptions } from "../../checkers/transactions/versions/register-order.ts";
import { UsageError } from "../../core/errors.ts";
import type { History } from "../../core/history.ts";
import type { Json } from "../../core/json.ts";
import { LADDER_CHECKER } from "../../core/ladder.ts";
import { withLines } from "../../core/render.ts";
import { withSetAside } from "../../core/verdict.ts";
import { CHECKER_MEMORY_MB } from "../../lab/analyse.ts";
import { checkStream } from "../../lab/check/check-stream.ts";
import type { CheckedHistory } from "../../lab/check/checked-history.ts";
import { surveyFile, surveyFor } from "../../lab/check/survey-file.ts";
import { CHECKERS } from "../../lab/checkers.ts";
import { claimsOn } from "../../lab/claims.ts";
import { findNamed } from "../../lab/names.ts";
import { transactionModelsNamed } from "../../lab/transaction-models.ts";
import { jsonl } from "../../store/reading/formats/jsonl.ts";
import { jsonIn } from "../../store/reading/json-entry.ts";
import { readHistory } from "../../store/reading/read-history.ts";
import type { ExitCode } from "../exit-code.ts";
import { say } from "../output.ts";
import type { CheckFlags } from "./check-flags.ts";
import { printReport } from "./check-report.ts";

const DEFAULT_TIMEOUT_S = 60;

/** One checker on one history, from a file or as it comes in on stdin. */
export async function checkHistory(flags: CheckFlags, file: string | null): Promise<ExitCode> {
  const checker = checkerOf(flags);
  if (flags.model !== undefined) findNamed("model", flags.model, MODELS);
  const initial = parseInitial(flags.initial ?? "null");
  const consistencyModels =
    flags.consistencyModels === undefined ? null : transactionModelsNamed(flags.consistencyModels);
  const claims = checker.uses?.includes("claims") ? claimsOn(file, flags.claims) : null;
  const assumptions = assumptionsFor(checker, flags);
  const choose = (model: LinearizableModelName): CheckerChoice => ({
    model,
    initial,
    claimed: claims?.models ?? null,
    consistencyModels,
    assumptions,
  });
  const budget = {
    timeoutMs: (flags.checkerTimeout ?? DEFAULT_TIMEOUT_S) * 1_000,
    memoryMb: CHECKER_MEMORY_MB,
  };
  const isOfObjects = checker.name === "linearizable";
  const judge = async (history: History) => {
    const model = findNamed("model", flags.model ?? modelOf(history), MODELS).name;
    const judging = checker.create(choose(model));
    return explained(judging, await judging.check(history, budget));
  };
  const checkFile = async (path: string, name = path): Promise<CheckedHistory> => {
    const surveyed = isOfObjects ? await surveyFile({ path, name, flags, initial, judge }) : null;
    if (surveyed !== null) return surveyed;
    const read = await readHistory(path, { format: flags.format, keyIn: flags.keyIn, name });
    const history = flags.nilReads === "value" ? read : withoutNilReads(read, initial);
    const result = withLines(withSetAside(await judge(history), history.facts.setAside), history);
    return { result, operationCount: history.operations.length };
  };
  const checked = await (file === null
    ? checkStream({
        input: process.stdin,
        initial,
        checkFile,
        keyIn: flags.keyIn,
        say,
        survey: isOfObjects && isOfLines(flags) ? surveyFor(flags, initial) : null,
      })
    : checkFile(file));
  const onlyMeasures = checker.onlyMeasures?.(choose("cas-register")) ?? false;
  return printReport(flags, file ?? "stdin", {
    checker: checker.name,
    claims,
    onlyMeasures,
    ...checked,
  });
}

const LIST_APPEND_CHECKER = "list-append";

/** What must hold alone says which checker is meant: the one that knows all models. */
function checkerOf({ checker, claims, consistencyModels }: CheckFlags): NamedChecker {
  const meant = consistencyModels === undefined ? "linearizable" : LIST_APPEND_CHECKER;
  const fallback = claims === undefined ? meant : LADDER_CHECKER;
  const found = findNamed("checker", checker ?? fallback, CHECKERS);
  for (const [asked, flag, value] of [
    ["claims", "--claims", claims],
    ["consistencyModels", "--consistency-models", consistencyModels],
  ] as const) {
    if (value === undefined || found.uses?.includes(asked)) continue;
    const those = CHECKERS.filter(({ uses }) => uses?.includes(asked)).map(({ name }) => name);
    throw new UsageError(`${flag} ${value}: the checker ${found.name} does not ask for that`, {
      hint: `Leave it out, or take one of these: ${those.join(", ")}.`,
    });
  }
  return found;
}

function assumptionsFor(
  { name, uses }: NamedChecker,
  { linearizableKeys, sequentialKeys, wfrKeys }: CheckFlags,
): RegisterAssumptions {
  const assumptions = { wfrKeys, sequentialKeys, linearizableKeys };
  if (uses?.includes("assumptions") || !Object.values(assumptions).includes(true))
    return assumptions;
  throw new UsageError(`--wfr-keys and its like: the checker ${name} takes nothing for granted`, {
    hint: "Leave them out, or take --checker rw-register.",
  });
}

/** Strings that grow are told by their operations. */
function modelOf(history: History): string {
  const isKv = history.operations.some(({ invoke }) => KV_OPERATIONS.includes(invoke.f));
  return isKv ? "kv" : "cas-register";
}

const KV_OPERATIONS: readonly string[] = ["get", "put", "append"];

function isOfLines({ format = jsonl.name }: CheckFlags): boolean {
  return format === jsonl.name;
}

function parseInitial(text: string): Json {
  const value = jsonIn(text);
  if (!(value instanceof SyntaxError)) return value;
  throw new UsageError(`--initial ${text}: ${value.message}`, {
    cause: value,
    hint: 'It is a JSON value: 0, null or "\\"text\\"".',
  });
}
