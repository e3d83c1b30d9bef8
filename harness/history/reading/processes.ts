import { UsageError } from "../../core/errors.ts";
import type { SkippedOperations } from "../../core/history/skipped.ts";
import { NEMESIS, type Process } from "../../core/ids.ts";
import { longDigitsOf, wordOf } from "../../core/values/exact.ts";
import type { Json } from "../../core/values/json.ts";
import type { Entry } from "./format.ts";

/** An entry whose process is a number or `nemesis`. */
export type NamedEntry = Entry & { readonly process: Process };

/** The placeholder for a missing process. */
export const NO_PROCESS = "";

/** Parses a process as a number or a name, or returns null. Integers beyond 2^53 become names. */
export function processIn(value: Json | undefined): number | string | null {
  if (value === undefined || value === null) return NO_PROCESS;
  if (typeof value === "number") return value;
  return (typeof value === "string" ? wordOf(value) : longDigitsOf(value)) || null;
}

/**
 * Numbers the named processes. A named process is a client if it has an invocation, or if the history has no
 * invocations. Otherwise its lines are skipped as harness output. Lines without a process belong to one sequential client.
 * @throws UsageError if operations without a process overlap, because they cannot be paired.
 */
export function nameProcesses(
  entries: readonly Entry[],
  file: string,
  tally: SkippedOperations,
): readonly NamedEntry[] {
  if (entries.every(({ process }) => isName(process))) return entries as readonly NamedEntry[];
  rejectOverlap(entries, file);
  const invokers = new Set(
    entries.flatMap(({ process, type }) => (type === "invoke" ? process : [])),
  );
  const names = new Map<number | string, number | null>();
  let next =
    1 + entries.reduce((most, { process }) => Math.max(most, isNumber(process) ? process : -1), -1);
  return entries.flatMap((entry) => {
    const { line, process } = entry;
    if (isName(process)) return entry as NamedEntry;
    const isClient = invokers.has(process) || process === NO_PROCESS || invokers.size === 0;
    if (!names.has(process)) names.set(process, isClient ? next++ : null);
    if (process === NO_PROCESS) tally.add(MISSING_PROCESS, line);
    const number = names.get(process) ?? null;
    if (number !== null) return { ...entry, process: number };
    tally.add(nonClientLine(process), line);
    return [];
  });
}

const MISSING_PROCESS = {
  what: "line without a process",
  why: "all such lines are treated as sequential operations of one client",
  mayHide: false,
};

function rejectOverlap(entries: readonly Entry[], file: string): void {
  let open: Entry | null = null;
  for (const entry of entries) {
    if (entry.process !== NO_PROCESS) continue;
    const isInvocation = entry.type === "invoke";
    if (open !== null && (isInvocation || open.f !== entry.f))
      throw new UsageError(
        `${file}:${entry.line}: this line has no process, and the operation on line ${open.line} has not completed`,
        { hint: "Give each line a process: a number or a name that identifies its client." },
      );
    open = isInvocation ? entry : null;
  }
}

function isName(process: number | string): process is number | typeof NEMESIS {
  return process === NEMESIS || isNumber(process);
}

function isNumber(process: number | string): process is number {
  return Number.isSafeInteger(process) && (process as number) >= 0;
}

function nonClientLine(process: number | string) {
  return {
    what: `line of process ${process}`,
    why: "the process has no invocation, so its lines are treated as harness output",
    mayHide: false,
  };
}
