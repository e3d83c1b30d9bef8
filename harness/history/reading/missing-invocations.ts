import { UsageError } from "../../core/errors.ts";
import type { SkippedOperations } from "../../core/history/skipped.ts";
import { NEMESIS, type Process } from "../../core/ids.ts";
import { wordOf } from "../../core/values/exact.ts";
import { isJsonArray, isPair, type Json } from "../../core/values/json.ts";
import type { Entry } from "./format.ts";
import type { NamedEntry } from "./processes.ts";
import { isStep } from "./transaction-steps.ts";

const MISSING_INVOCATION = {
  what: "completion without an invocation",
  why: "it is assumed to start as early as its process allows, so its real-time order after other operations is not checked",
  mayHide: false,
};

export const STARTS_MIDWAY = {
  what: "start of an operation",
  why: "its process begins with a completion, so the file is taken for an excerpt, and the operation is assumed to start before the first line",
  mayHide: false,
};

export const STARTS_LATE = {
  what: "start of the history",
  why: "the first index is too high for a whole history, so the file is taken for an excerpt",
  mayHide: false,
};

/** Whether operations before the first line are missing. */
export function isExcerpt(setAside: readonly { readonly what: string }[]): boolean {
  return setAside.some(({ what }) => what === STARTS_MIDWAY.what || what === STARTS_LATE.what);
}

/**
 * Adds an invocation for each completion that lacks one, right after the previous line of the same process. That is the
 * earliest possible start, so it cannot cause a false violation. This applies to histories with only completions, to
 * `info` completions, and to the first line of a process in an excerpt. `History` rejects any other unmatched completion,
 * because lines may be missing.
 */
export function withMissingInvocations(
  entries: readonly NamedEntry[],
  tally: SkippedOperations,
): { readonly paired: readonly NamedEntry[]; readonly hasRealTime: boolean } {
  let hasRealTime = true;
  const firstInvocation = entries.findIndex(
    ({ process, type }) => process !== NEMESIS && type === "invoke",
  );
  const hasInvocations = firstInvocation !== -1;
  const latest = new Map<Process, { readonly at: number; readonly isOpen: boolean }>();
  const added = new Map<number, NamedEntry[]>();
  entries.forEach((entry, at) => {
    const { line, process, type } = entry;
    if (process === NEMESIS) return;
    const last = latest.get(process);
    const isMissing = type !== "invoke" && last?.isOpen !== true;
    const startsMidway =
      hasInvocations && last === undefined && (type !== "info" || at < firstInvocation);
    if (isMissing && (!hasInvocations || type === "info" || startsMidway)) {
      const after = last?.at ?? -1;
      const time = entries[Math.max(after, 0)]?.time;
      const invocation: NamedEntry = {
        line,
        arrayIndex: entry.arrayIndex,
        process,
        type: "invoke",
        f: entry.f,
        value: requestOfCompletion(entry),
        ...(entry.key !== undefined && { key: entry.key }),
        ...(time !== undefined && { time }),
      };
      added.set(after, [...(added.get(after) ?? []), invocation]);
      tally.add(startsMidway && type !== "info" ? STARTS_MIDWAY : MISSING_INVOCATION, line);
      hasRealTime &&= startsMidway;
    }
    latest.set(process, { at, isOpen: type === "invoke" });
  });
  if (added.size === 0) return { paired: entries, hasRealTime };
  const paired = [
    ...(added.get(-1) ?? []),
    ...entries.flatMap((entry, at) => [entry, ...(added.get(at) ?? [])]),
  ];
  return { paired, hasRealTime };
}

/** @throws UsageError if the result has replaced the argument. */
export function requestOfCompletion({ f, line, type, value = null }: Entry): Json {
  if (type === "ok" && (f === "add-and-get" || f === "contains"))
    throw new UsageError(
      `History line ${line}: this ${f} has no invocation, so its argument is unknown`,
      {
        hint: "Record the invocations too, or give each record a start, an end, an input and an output.",
      },
    );
  return requestFromResult(f === "send" && type === "ok" ? withoutOffset(value) : value);
}

/** Derives a transaction's request from its result by removing what it read, and the offsets of its sends. Other values are unchanged. */
export function requestFromResult(value: Json): Json {
  if (isJsonArray(value) && value.every(isKafkaStep)) return value.map(kafkaRequest);
  if (!isJsonArray(value) || !value.every(isStep)) return value;
  return value.map((part) => {
    const [name = null, key = null] = part as readonly Json[];
    return name === "r" || name === "rp" ? [name, key, null] : part;
  });
}

function isKafkaStep(part: Json): part is readonly Json[] {
  const name = isJsonArray(part) && wordOf(part[0] ?? null);
  return name === "send" || name === "poll";
}

function kafkaRequest(step: readonly Json[]): Json {
  return step.length < 3 ? step.slice(0, 1) : step.with(2, withoutOffset(step[2] ?? null));
}

function withoutOffset(sent: Json): Json {
  return isPair(sent) && typeof (sent[0] ?? 0) === "number" ? sent[1] : sent;
}
