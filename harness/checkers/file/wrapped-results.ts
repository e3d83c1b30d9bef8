import { UsageError } from "../../core/errors.ts";
import { History } from "../../core/history/history.ts";
import { lineOf, type Op } from "../../core/history/op.ts";
import { SkippedOperations } from "../../core/history/skipped.ts";
import { shellWord } from "../../core/text/shell-word.ts";
import { canonicalJson, isPair, type Json } from "../../core/values/json.ts";
import { partsOf, tagOf } from "../../history/reading/wrappers.ts";
import { resultOfWrite } from "../linearizability/write-results.ts";

const READS: readonly string[] = ["read", "final-read", "get", "dequeue", "pop"];
const WRITES: readonly string[] = ["write", "put", "append", "create", "cas", "enqueue", "push"];
const MAX_PATHS = 3;

/** The parts of read results that hold written values, the likeliest first. Empty if a read returns such a value itself. */
export function wrapperPaths({ columns, lines }: History): readonly string[] {
  const resultAt = (row: number): Json =>
    columns.outcome(row) === "ok" && READS.includes(columns.f(row))
      ? lines.value(columns.completion(row))
      : null;
  if (!columns.some((row) => partsOf(resultAt(row), 1).length > 0)) return [];
  const written = new Set<string>();
  for (let row = 0; row < columns.count; row++) {
    const [f, value] = [columns.f(row), lines.value(columns.invoke(row))];
    if (WRITES.includes(f) && value !== null)
      written.add(canonicalJson(f === "cas" && isPair(value) ? value[1] : value));
  }
  const counts = new Map<string, number>();
  for (let row = 0; row < columns.count && written.size > 0; row++) {
    if (written.has(canonicalJson(resultAt(row)))) return [];
    for (const [path, part] of partsOf(resultAt(row)))
      if (written.has(canonicalJson(part))) counts.set(path, (counts.get(path) ?? 0) + 1);
  }
  return [...counts]
    .sort(([, a], [, b]) => b - a)
    .slice(0, MAX_PATHS)
    .map(([path]) => path);
}

export function unwrapHint(path: string): string {
  return `If each read has its value in the part "${path}" of its result, add --field unwrap=${shellWord(path)}.`;
}

/** Adds the flag to the refusal of a history whose results look wrapped. */
export function withUnwrapHint(thrown: unknown, history: History): unknown {
  if (!(thrown instanceof UsageError)) return thrown;
  const [path] = wrapperPaths(history);
  if (path === undefined) return thrown;
  return new UsageError(thrown.message, {
    hint: `${thrown.hint ?? ""} ${unwrapHint(path)}`.trim(),
  });
}

/**
 * Replaces the result of each read with one of its parts. An operation whose wrapper reports an error becomes indeterminate.
 * @throws UsageError if no read has that part.
 */
export function unwrapped(history: History, path: string): History {
  const tally = new SkippedOperations();
  const replaced = new Map<number, Op>();
  let isUsed = false;
  for (const operation of history.operations) {
    const { completion: end, invoke } = operation;
    if (end?.type !== "ok") continue;
    const isRead = READS.includes(invoke.f);
    const wrapper = isRead ? end.value : (resultOfWrite(operation) ?? null);
    const parts = partsOf(wrapper);
    const part = parts.find(([own]) => own === path)?.[1];
    const tag = tagOf(wrapper, path);
    isUsed ||= isRead && part !== undefined;
    if (tag === "error" || (isRead && tag === "unclear" && part === undefined)) {
      tally.add(tag === "error" ? WRAPPED_ERROR : UNCLEAR_WRAPPER, lineOf(end));
      replaced.set(end.index, { ...end, type: "info", value: invoke.value });
    } else if (isRead && typeof wrapper !== "number")
      replaced.set(end.index, { ...end, value: tag === "missing" ? null : (part ?? null) });
  }
  if (!isUsed) {
    const hint = "Correct the name or remove the option.";
    throw withUnwrapHint(
      new UsageError(`--field unwrap=${path}: no read has this part in its result`, { hint }),
      history,
    );
  }
  const ops = history.ops.map((op) => replaced.get(op.index) ?? op);
  return new History(ops, {
    ...history.facts,
    setAside: [...history.facts.setAside, ...tally.all],
  });
}

const WRAPPED_ERROR = {
  what: "result that reports an error",
  why: "the operation may or may not have taken effect, so it is checked as info",
  mayHide: false,
};

const UNCLEAR_WRAPPER = {
  what: "read whose result has no value",
  why: "it may be an error or a missing key; give it a field error, or the value null",
  mayHide: true,
};
