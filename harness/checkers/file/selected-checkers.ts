import { UsageError } from "../../core/errors.ts";
import { findNamed } from "../../core/find-named.ts";
import { HeapShortage } from "../../core/heap.ts";
import { History } from "../../core/history/history.ts";
import { CHECKER_MEMORY_MB } from "../../core/plans/limits.ts";
import type { Json } from "../../core/values/json.ts";
import type { Checker } from "../../core/verdicts/checker.ts";
import { withLines } from "../../core/verdicts/render.ts";
import { type CheckerResult, type Validity, withSkipped } from "../../core/verdicts/verdict.ts";
import { checkSafely, overall } from "../compose.ts";
import { withoutNilReads } from "../consistency/register-history/nil-reads.ts";
import { explained } from "../explained.ts";
import { checkWithinLimits } from "../limits.ts";
import { uncheckedDeletes } from "../linearizability/delete-results.ts";
import { onSingleKeys, refuseOtherScans } from "../linearizability/scans.ts";
import { uncheckedChanges } from "../linearizability/sets.ts";
import type { NamedChecker } from "../named-checker.ts";
import { CHECKERS } from "../registry.ts";
import {
  type Claims,
  claimsOn,
  givenIn,
  type HistoryOptions,
  timeoutMsOf,
} from "./check-options.ts";
import { type Chosen, chooseChecker, isOfRegisters, selectionFor } from "./choose-checker.ts";
import type { DataType } from "./data-type.ts";
import { choiceOf, unusedOptions } from "./given-options.ts";
import { withInitialState } from "./initial-state.ts";
import { unlessMisread } from "./other-readings.ts";
import { withPreviousValues } from "./previous-values.ts";

type Results = Readonly<Record<string, CheckerResult>>;

/** The result of checking one history. */
export interface HistoryReport {
  readonly valid: Validity;
  /** Each checker's result, keyed by its name. */
  readonly results: Results;
  readonly operationCount: number;
  /** Null if no checker uses claims. */
  readonly claims: Claims | null;
  readonly onlyMeasures: boolean;
  /** Null if the user named the checkers and the model. */
  readonly chosen: Chosen | null;
  readonly warnings: readonly string[];
}

/** The models and checkers, besides those of registers, whose writes complete with their argument. */
const WITH_ELEMENTS: readonly string[] =
  "kv set fifo-queue unordered-queue stack set-full queue".split(" ");

const EMPTY_HISTORY: CheckerResult = {
  valid: "unknown",
  reason: "The history has no operations, so nothing was checked.",
};

/** The built-in checkers that the options name. @throws UsageError for an unknown one, and for an option that they cannot use. */
export function namedCheckers(options: HistoryOptions): readonly NamedChecker[] {
  const { checkers } = options;
  if (checkers?.length === 0)
    throw new UsageError("checkers is empty, so nothing would be checked", {
      hint: "Name a checker, or remove the option to choose one from the data.",
    });
  const names = checkers?.filter((it) => typeof it === "string") ?? [];
  const named = names.map((name) => findNamed("checker", name, CHECKERS));
  if (checkers !== undefined) unusedOptions(named, givenIn(options));
  return named;
}

/**
 * The checkers for a history, with their options applied.
 * @param data the history, or only its type if it is not held in memory.
 * @param file its path. The plan of a run in the same folder provides the default claims.
 */
export async function selectCheckers(
  data: History | DataType,
  options: HistoryOptions,
  file: string | null,
) {
  const given = givenIn(options);
  const select = (named?: NamedChecker) =>
    data instanceof History
      ? chooseChecker(data, named, given)
      : selectionFor(() => data, "", named, given);
  const selections = options.checkers ? namedCheckers(options).map(select) : [select()];
  const named = selections.map(({ checker }) => checker);
  const model = selections.find((it) => it.model !== undefined)?.model;
  const chosen = selections.find((it) => it.chosen !== null)?.chosen ?? null;
  const { allowUndecided } = options;
  const searchesAnomalies = named.some(({ name }) => ["list-append", "rw-register"].includes(name));
  const warnings = [
    ...(allowUndecided && !searchesAnomalies
      ? ["--allow-undecided is ignored: it applies only to list-append and rw-register."]
      : []),
    ...unusedOptions(named, given, model),
    ...unusedNilReads(selections.some(isOfRegisters), options),
  ];
  const usesClaims = named.some(({ uses }) => uses?.includes("claims"));
  const claims = usesClaims ? await claimsOn(file, options) : null;
  const choice = choiceOf({ ...given, claims: claims?.models ?? undefined }, model);
  const onlyMeasures = named.every((it) => it.onlyMeasures?.(choice));
  const budget = { timeoutMs: timeoutMsOf(options), memoryMb: CHECKER_MEMORY_MB, allowUndecided };

  const resultOf = async (it: Checker | string, read: History): Promise<CheckerResult> => {
    const { setAside } = read.facts;
    if (typeof it !== "string") return withSkipped(await checkSafely(it, read, budget), setAside);
    const selection = selections.find(({ checker }) => checker.name === it);
    const hasRegisters = selection !== undefined && isOfRegisters(selection);
    const isKv = selection?.model === "kv";
    if (hasRegisters || isKv) refuseOtherScans(read);
    const checkWith = async (history: History, initial: Json) => {
      const checker = findNamed("checker", it, named).create({ ...choice, initial });
      const result = explained(checker, await checkWithinLimits(checker, history, budget));
      const unchecked =
        hasRegisters || isKv
          ? uncheckedDeletes(history)
          : uncheckedChanges(history, selection?.model === "set");
      return withLines(withSkipped(result, [...history.facts.setAside, ...unchecked]), history);
    };
    const takesElements = hasRegisters || WITH_ELEMENTS.includes(selection?.model ?? it);
    return unlessMisread(read, takesElements, async (reading) => {
      const checkFrom = (initial: Json) => {
        const dropsNilReads = hasRegisters && options.nilReads !== "value";
        const history = dropsNilReads ? withoutNilReads(reading, initial) : reading;
        return hasRegisters || isKv
          ? withPreviousValues(history, { initial, isKv }, (each) => checkWith(each, initial))
          : checkWith(history, initial);
      };
      const mayInfer = hasRegisters && given.initial === undefined;
      const ofKeys = mayInfer ? onSingleKeys(reading, null) : reading;
      const result = await checkFrom(choice.initial);
      return withInitialState(result, ofKeys, it, mayInfer ? checkFrom : null);
    });
  };
  const report = (found: Results, operationCount: number): HistoryReport => {
    const isEmpty = operationCount === 0;
    const empty = Object.fromEntries(Object.keys(found).map((name) => [name, EMPTY_HISTORY]));
    const results = isEmpty ? empty : found;
    const about = { claims, onlyMeasures, chosen: isEmpty ? null : chosen, warnings };
    return { valid: overall(results), results, operationCount, ...about };
  };
  const check = async (history: History): Promise<HistoryReport> => {
    const results: Record<string, CheckerResult> = {};
    for (const it of options.checkers ?? named.map(({ name }) => name)) {
      const name = typeof it === "string" ? it : it.name;
      if (Object.hasOwn(results, name))
        throw new UsageError(`Two checkers are named ${name}`, { hint: "Rename or remove one." });
      results[name] = await resultOf(it, history).catch(unknownIfOutOfHeap);
    }
    return report(results, history.columns.count);
  };
  return { check, report };
}

function unknownIfOutOfHeap(thrown: unknown): CheckerResult {
  if (!(thrown instanceof HeapShortage)) throw thrown;
  return { valid: "unknown", reason: `${thrown.message}. ${thrown.hint}` };
}

function unusedNilReads(
  hasRegisters: boolean,
  { initial = null, nilReads }: HistoryOptions,
): readonly string[] {
  if (nilReads === undefined) return [];
  if (!hasRegisters) return [`--nil-reads ${nilReads} is ignored: it applies only to registers.`];
  if (nilReads === "value" || initial !== null) return [];
  return [
    "--nil-reads unknown is ignored: registers start as nil, so a read of nil is checked. Set another initial value with --initial.",
  ];
}
