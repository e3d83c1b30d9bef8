import { type History, type Operation, outcomeOf } from "../../core/history/history.ts";
import { positionText } from "../../core/history/op.ts";
import { shellWord } from "../../core/text/shell-word.ts";
import { canonicalJson, type Json, jsonEqual } from "../../core/values/json.ts";
import type { CheckerResult } from "../../core/verdicts/verdict.ts";
import { isExcerpt, STARTS_MIDWAY } from "../../history/reading/missing-invocations.ts";

/** Anomalies that an operation before the start of the file can explain. */
const OF_UNKNOWN_VALUES = /thin-?air|garbage|unexpected|impossible|phantom/i;

/**
 * Qualifies a violation that may only mean that the system did not start in the assumed state. A whole history stays
 * invalid and gets a hint. An excerpt is checked from the state that its first reads show, or else it is unknown.
 * @param checkFrom checks the history again with another initial value. Null unless the history is of registers.
 */
export async function withInitialState(
  result: CheckerResult,
  history: History,
  checker: string,
  checkFrom: ((initial: Json) => Promise<CheckerResult>) | null,
): Promise<CheckerResult> {
  if (result.valid !== false) return result;
  const reads = checkFrom === null ? [] : earlyReads(history);
  const first = reads.find((read) => valueSeenBy(read) !== null);
  const value = first === undefined ? null : valueSeenBy(first);
  const isCommon = first !== undefined && reads.every((it) => jsonEqual(valueSeenBy(it), value));
  const flag = `--initial ${shellWord(canonicalJson(value))}`;
  const { setAside } = history.facts;
  if (!isExcerpt(setAside)) {
    if (!isCommon) return result;
    const hint = `Registers start as nil by default; ${flag} would explain the ${first.invoke.f} (${positionText(first.invoke)}).`;
    return { ...result, reason: `${result.reason?.replace(/\.$/, "")}. ${hint}` };
  }
  // A high first index alone is too little evidence to accept a value that nothing wrote.
  if (isCommon && checkFrom !== null && setAside.some(({ what }) => what === STARTS_MIDWAY.what)) {
    const found = await checkFrom(value);
    const reason = `${found.reason ?? "holds"} (checked with ${flag}, which the excerpt's first reads show)`;
    return { ...found, reason };
  }
  const { findings: _, ...rest } = result;
  const dependsOnStart =
    first !== undefined || checker === "counter" || hasOnlyUnknownValues(result);
  if (!dependsOnStart) return result;
  const reason = `The file is an excerpt, and operations before its start may explain this: ${result.reason}`;
  return { ...rest, valid: "unknown", reason };
}

/** Whether a write that is missing from the history can explain each finding. */
export function hasOnlyUnknownValues({ findings = [] }: CheckerResult): boolean {
  return findings.length > 0 && findings.every(({ anomaly }) => OF_UNKNOWN_VALUES.test(anomaly));
}

/** For each key, the first read or cas that can only have seen the initial value. */
function earlyReads(history: History): readonly Operation[] {
  const endOf = (it: Operation) => (outcomeOf(it) === "ok" ? it.completion?.index : undefined);
  return [...history.byKey().values()].flatMap((operations) => {
    const writes = operations.filter((it) => it.invoke.f !== "read" && outcomeOf(it) !== "fail");
    const overwritten = writes.reduce((least, it) => Math.min(least, endOf(it) ?? least), Infinity);
    const isEarly = (it: Operation) => {
      const end = endOf(it);
      const { f, index } = it.invoke;
      if (end === undefined || index > overwritten || (f !== "read" && f !== "cas")) return false;
      return !writes.some(
        ({ invoke }) =>
          invoke.index < end &&
          invoke.index !== index &&
          jsonEqual(partOf(invoke.f, invoke.value, 1), valueSeenBy(it)),
      );
    };
    return operations.find(isEarly) ?? [];
  });
}

function valueSeenBy({ completion, invoke: { f, value } }: Operation): Json {
  return partOf(f, f === "cas" ? value : (completion?.value ?? null), 0);
}

function partOf(f: string, value: Json, side: 0 | 1): Json {
  return f === "cas" && Array.isArray(value) ? (value[side] ?? null) : value;
}
