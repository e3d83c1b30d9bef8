import { NEMESIS, type Process } from "../../core/ids.ts";
import { isJsonArray, type Json } from "../../core/json.ts";
import type { SetAsideTally } from "../../core/set-aside.ts";
import type { NamedEntry } from "./processes.ts";

const WITHOUT_BEGINNING = {
  what: "operation without a beginning",
  why: "it is taken to have begun as early as its process could, so nothing is judged by what ended before it began",
  mayHide: false,
};

/**
 * Gives operations of which only the end is recorded a beginning: right behind what their process did before. Whoever ended before
 * that certainly came first, so no violation is made up. That is done where a history has nothing but ends, and for ends that say
 * that nobody knows; any other end without a beginning is left for the history to refuse: lines may be missing.
 *
 * @returns the same array where nothing had to be done.
 */
export function withBeginnings(
  entries: readonly NamedEntry[],
  tally: SetAsideTally,
): readonly NamedEntry[] {
  const hasBeginnings = entries.some(
    ({ process, type }) => process !== NEMESIS && type === "invoke",
  );
  const latest = new Map<Process, { readonly at: number; readonly isOpen: boolean }>();
  const begun = new Map<number, NamedEntry[]>();
  entries.forEach((entry, at) => {
    const { line, process, type, value } = entry;
    if (process === NEMESIS) return;
    const last = latest.get(process);
    const isMissing = type !== "invoke" && last?.isOpen !== true;
    if (isMissing && (!hasBeginnings || type === "info")) {
      const behind = last?.at ?? -1;
      const time = entries[Math.max(behind, 0)]?.time;
      const beginning: NamedEntry = {
        line,
        arrayIndex: entry.arrayIndex,
        process,
        type: "invoke",
        f: entry.f,
        value: askedIn(value ?? null),
        ...(entry.key !== undefined && { key: entry.key }),
        ...(time !== undefined && { time }),
      };
      begun.set(behind, [...(begun.get(behind) ?? []), beginning]);
      tally.add(WITHOUT_BEGINNING, line);
    }
    latest.set(process, { at, isOpen: type === "invoke" });
  });
  if (begun.size === 0) return entries;
  return [
    ...(begun.get(-1) ?? []),
    ...entries.flatMap((entry, at) => [entry, ...(begun.get(at) ?? [])]),
  ];
}

/** What a transaction was asked, by what it answered; other values as they are. */
export function askedIn(value: Json): Json {
  if (!isArray(value) || !value.every((part) => isArray(part) && part.length === 3)) return value;
  return value.map((part) => {
    const [name = null, key = null] = part as readonly Json[];
    return name === "r" ? [name, key, null] : part;
  });
}

function isArray(value: Json): value is readonly Json[] {
  return typeof value === "object" && value !== null && isJsonArray(value);
}
