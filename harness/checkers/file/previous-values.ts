import { groupBy, History, type Operation } from "../../core/history/history.ts";
import { lineOf, type Op, positionText } from "../../core/history/op.ts";
import { SkippedOperations } from "../../core/history/skipped.ts";
import { shellWord } from "../../core/text/shell-word.ts";
import { canonicalJson, isPair, type Json, jsonEqual } from "../../core/values/json.ts";
import type { CheckerResult } from "../../core/verdicts/verdict.ts";
import { RESULT_OF_WRITE } from "../../history/reading/records/record-entries.ts";
import type { SingleKeyOp } from "../linearizability/scans.ts";
import { deletedValue } from "../linearizability/translate.ts";
import { answeredWrites, resultOfWrite } from "../linearizability/write-results.ts";

const WRITES: readonly string[] = ["write", "put", "append", "delete"];
/** As likely to be a count, an acknowledgment or an unset field as a value. */
const VAGUE: readonly Json[] = [null, "", 0, 1, false, true];
const ZEROS: readonly Json[] = [null, "", 0, false];

/**
 * Checks the values that writes and deletes replaced, by taking each of them for a cas. The field `previous` says so. Other
 * results count if most of them are values that were written earlier, but they only make a valid history unknown.
 * @param isKv whether the keys hold strings, and "" if they are missing.
 */
export async function withPreviousValues(
  history: History,
  { initial, isKv }: { readonly initial: Json; readonly isKv: boolean },
  check: (history: History) => Promise<CheckerResult>,
): Promise<CheckerResult> {
  const result = await check(history);
  const answered = result.valid === false ? [] : answeredWrites(history, WRITES);
  if (answered.length === 0) return result;
  const isWritten = writtenValues(history, initial);
  const stated = statedValues(answered, isWritten);
  const others = answered.filter(({ completion }) => completion?.previous === undefined);
  const likely = [...groupBy(others, ({ invoke }) => invoke.f).values()].flatMap((own) =>
    lookLikePreviousValues(own, isWritten) ? own : foundValues(own, others, isWritten),
  );
  const missing = isKv ? "" : deletedValue(history, initial);
  const checkAsCas = (some: readonly Operation[]) =>
    check(asCas(history, some, missing, isWritten));
  const certain = stated.length > 0 ? await checkAsCas(stated) : result;
  const first = likely.find((it) => !VAGUE.includes(resultOfWrite(it) ?? null));
  if (certain.valid !== true || first === undefined) return withNote(certain, others);
  const all = await checkAsCas([...stated, ...likely]);
  if (all.valid === "unknown") return withNote(certain, others);
  const used = new Set(likely);
  const unchecked = others.filter((it) => !used.has(it));
  if (all.valid) return withNote(all, unchecked);
  const field = shellWord(history.facts.resultField ?? "NAME");
  const reason = `The result of the ${first.invoke.f} on ${positionText(first.invoke)} looks like the value that it replaced. If it is, name its field previous, or add --field previous=${field}. If not, remove it from these records, or add --field ignore=${field} if no read needs that field. With such values, the history is INVALID: ${all.reason}`;
  return withNote({ valid: "unknown", reason, setAside: result.setAside ?? [] }, others);
}

/** A column that only some kinds of write fill is empty for the others, or says whether they succeeded. */
function statedValues(answered: readonly Operation[], isWritten: IsWritten): readonly Operation[] {
  const previousOf = ({ completion }: Operation) => completion?.previous;
  const stated = answered.filter((it) => {
    const previous = previousOf(it);
    return typeof previous === "boolean" ? isWritten(it, previous) : previous !== undefined;
  });
  const filled = new Set(stated.filter((it) => previousOf(it) !== null).map((it) => it.invoke.f));
  return filled.size === 0 ? stated : stated.filter(({ invoke }) => filled.has(invoke.f));
}

type IsWritten = (operation: Operation, value: Json) => boolean;

/** Whether another operation may have given the key a value in time. After appends, only the end of a string is known. */
function writtenValues({ operations }: History, initial: Json): IsWritten {
  const firstCalls = new Map<string, number>();
  const appendedLengths = new Set<number>();
  const textOf = ({ key = null }: Op, value: Json) => canonicalJson([key, value]);
  for (const { invoke } of operations.toReversed()) {
    const { f, index, value } = invoke;
    firstCalls.set(textOf(invoke, f === "cas" && isPair(value) ? value[1] : value), index);
    if (f === "append" && typeof value === "string") appendedLengths.add(value.length);
  }
  return ({ completion, invoke }, value) => {
    const ends = typeof value === "string" ? [...appendedLengths].map((n) => value.slice(-n)) : [];
    const isEarlier = (it: Json) => {
      const call = firstCalls.get(textOf(invoke, it)) ?? Infinity;
      return call !== invoke.index && call < (completion?.index ?? 0);
    };
    // An append may return the new value.
    if (invoke.f === "append" && ends.includes(String(invoke.value))) return false;
    return jsonEqual(value, initial) || [value, ...ends].some(isEarlier);
  };
}

function lookLikePreviousValues(operations: readonly Operation[], isWritten: IsWritten): boolean {
  const telling = operations.filter((it) => !VAGUE.includes(resultOfWrite(it) ?? null));
  const fitting = telling.filter((it) => isWritten(it, resultOfWrite(it) ?? null));
  return fitting.length > 0 && 2 * fitting.length >= telling.length;
}

const ACKNOWLEDGMENT =
  /^:?(?:20[024]|1|t|y|yes|true|found|existed|done|gone|ack)$|delet|remov|\bok\b/i;

/** The deletes that found their key and returned something. If writes return revisions, so may deletes. */
function foundValues(
  operations: readonly Operation[],
  answered: readonly Operation[],
  isWritten: IsWritten,
): readonly Operation[] {
  const isTelling = (it: Operation) => {
    const result = resultOfWrite(it) ?? null;
    return (
      typeof result !== "object" && !VAGUE.includes(result) && !ACKNOWLEDGMENT.test(String(result))
    );
  };
  const writes = answered.filter((it) => it.invoke.f !== "delete" && isTelling(it));
  if (writes.length > 0 && !lookLikePreviousValues(writes, isWritten)) return [];
  return operations.filter(
    (it) => it.invoke.f === "delete" && it.completion?.observed === true && isTelling(it),
  );
}

function asCas(
  history: History,
  operations: readonly Operation[],
  missing: Json,
  isWritten: IsWritten,
): History {
  const replaced = new Map<number, SingleKeyOp>();
  for (const operation of operations) {
    const { completion, invoke } = operation;
    if (completion === null) continue;
    const { observed: found, previous, result: _, ...end } = completion;
    const returned = previous === undefined ? (resultOfWrite(operation) ?? null) : previous;
    const isZero =
      returned === null || (ZEROS.includes(returned) && !isWritten(operation, returned));
    // A delete that says whether it found its key keeps that check.
    if (found === false || (found === true && isZero)) continue;
    const from = isZero ? missing : returned;
    const written = invoke.f === "append" ? `${from}${invoke.value}` : invoke.value;
    const value = [from, invoke.f === "delete" ? missing : written];
    for (const op of [invoke, end])
      replaced.set(op.index, { ...op, f: "cas", recordedAs: invoke.f, value });
  }
  return new History(
    history.ops.map((op) => replaced.get(op.index) ?? op),
    history.facts,
  );
}

/** Replaces the reader's note, which counts every result. Whether a delete found its key has a note of its own. */
function withNote(result: CheckerResult, unchecked: readonly Operation[]): CheckerResult {
  const tally = new SkippedOperations();
  for (const operation of unchecked) {
    const { completion, invoke } = operation;
    const returned = resultOfWrite(operation) ?? null;
    const isQuiet = invoke.f === "delete" ? VAGUE : [null, "", true];
    if (!isQuiet.includes(returned)) tally.add(RESULT_OF_WRITE, lineOf(completion ?? invoke));
  }
  const { setAside: before = [], ...rest } = result;
  const setAside = [...before.filter(({ what }) => what !== RESULT_OF_WRITE.what), ...tally.all];
  return setAside.length === 0 ? rest : { ...rest, setAside };
}
