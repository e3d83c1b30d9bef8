import { UsageError } from "../../core/errors.ts";
import { longDigitsOf, wordOf } from "../../core/exact.ts";
import { NEMESIS, type Process } from "../../core/ids.ts";
import type { Json } from "../../core/json.ts";
import type { SetAsideTally } from "../../core/set-aside.ts";
import type { Entry } from "./format.ts";

/** An entry whose process has the name that it has in histories. */
export type NamedEntry = Entry & { readonly process: Process };

/** In place of a process where a file names none. */
export const NO_PROCESS = "";

/** What an operation calls its process, as a number or a word; null: it is neither. Numbers beyond 2^53 are words. */
export function processIn(value: Json | undefined): number | string | null {
  if (value === undefined || value === null) return NO_PROCESS;
  if (typeof value === "number") return value;
  return (typeof value === "string" ? wordOf(value) : longDigitsOf(value)) || null;
}

/**
 * Gives each process the number that histories know it by. One that is called by a word is a client when it begins with an
 * invocation, or where nobody does, and gets a number that no other has; otherwise it is the harness that speaks, and is set aside.
 * Operations of nobody are those of one client, one after the other.
 *
 * @throws UsageError where those of nobody overlap: then nobody knows which end belongs to which beginning.
 */
export function nameProcesses(
  entries: readonly Entry[],
  file: string,
  tally: SetAsideTally,
): readonly NamedEntry[] {
  if (entries.every(({ process }) => isName(process))) return entries as readonly NamedEntry[];
  refuseOverlap(entries, file);
  const hasBeginnings = entries.some(({ type }) => type === "invoke");
  const names = new Map<number | string, number | null>();
  let next =
    1 + entries.reduce((most, { process }) => Math.max(most, isNumber(process) ? process : -1), -1);
  return entries.flatMap((entry) => {
    const { line, process, type } = entry;
    if (isName(process)) return entry as NamedEntry;
    const isClient = type === "invoke" || process === NO_PROCESS || !hasBeginnings;
    if (!names.has(process)) names.set(process, isClient ? next++ : null);
    if (process === NO_PROCESS) tally.add(OF_NOBODY, line);
    const number = names.get(process) ?? null;
    if (number !== null) return { ...entry, process: number };
    tally.add(speakerOf(process), line);
    return [];
  });
}

const OF_NOBODY = {
  what: "line without a process",
  why: "all of them are taken for those of one client, one operation after the other",
  mayHide: false,
};

function refuseOverlap(entries: readonly Entry[], file: string): void {
  let open: Entry | null = null;
  for (const entry of entries) {
    if (entry.process !== NO_PROCESS) continue;
    const isBeginning = entry.type === "invoke";
    if (open !== null && (isBeginning || open.f !== entry.f))
      throw new UsageError(
        `${file}:${entry.line}: it has no process, and that of line ${open.line} has not ended`,
        { hint: "Say of each line which client's it is: a process is a number or a word." },
      );
    open = isBeginning ? entry : null;
  }
}

function isName(process: number | string): process is number | typeof NEMESIS {
  return process === NEMESIS || isNumber(process);
}

function isNumber(process: number | string): process is number {
  return Number.isSafeInteger(process) && (process as number) >= 0;
}

function speakerOf(process: number | string) {
  return {
    what: `line of process ${process}`,
    why: "it begins with no invocation, so it is taken for a remark of the harness",
    mayHide: false,
  };
}
