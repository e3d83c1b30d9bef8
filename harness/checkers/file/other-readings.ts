import { History, type Operation } from "../../core/history/history.ts";
import { lineOf, type Op, positionText } from "../../core/history/op.ts";
import { wrongLine } from "../../core/history/wrong-line.ts";
import { canonicalJson, type Json } from "../../core/values/json.ts";
import type { CheckerResult } from "../../core/verdicts/verdict.ts";
import { WITH_VALUE } from "../../history/reading/helper-steps.ts";
import { ON_SCANS } from "../../history/reading/records/unrecognized-fields.ts";
import { SCANS } from "../linearizability/scans.ts";
import { resultOfWrite, unclearWrites } from "../linearizability/write-results.ts";
import { hasOnlyUnknownValues } from "./initial-state.ts";
import { unwrapHint, unwrapped, wrapperPaths } from "./wrapped-results.ts";

type Check = (history: History) => Promise<CheckerResult>;

/** The operations whose argument a client may choose only when it runs them. */
const WITH_ELEMENT: readonly string[] =
  "add remove broadcast enqueue push write put append cas".split(" ");

/**
 * Checks a file, and reports a violation only if no other plausible reading of the file explains it.
 * @param takesElements whether writes complete with their argument. A counter's add may complete with the total.
 * @throws UsageError if only scans that may have a limit violate the model.
 */
export async function unlessMisread(
  read: History,
  takesElements: boolean,
  check: Check,
): Promise<CheckerResult> {
  const { history, lacksArgument } = takesElements ? withLateArguments(read) : { history: read };
  const result = await check(history);
  if (result.valid !== false) return result;
  const unknown = (doubt: string, about = result.reason): CheckerResult => {
    const { findings: _, ...rest } = result;
    return { ...rest, valid: "unknown", reason: `${doubt}: ${about}` };
  };
  if (lacksArgument !== undefined)
    return unknown(
      `The ${lacksArgument.f} on ${positionText(lacksArgument)} may have taken effect, and its argument is not recorded. Record arguments in the invocations. That ${lacksArgument.f} may explain this`,
    );
  // A cas may compare versions, so its violation would prove nothing.
  const hasCas = history.columns.some((row) => history.columns.f(row) === "cas");
  let ofValues: CheckerResult | undefined;
  for (const path of takesElements ? wrapperPaths(history) : []) {
    const other = hasCas ? null : await unlessMisread(unwrapped(history, path), true, check);
    if (other?.valid !== false)
      return unknown(
        `No read returned a value as it was written. ${unwrapHint(path)} That may explain this`,
        // The reason may suggest --initial, which would not help.
        result.findings?.[0]?.message.split("\n")[0],
      );
    ofValues ??= { ...other, reason: `${other.reason} (checked with --field unwrap=${path})` };
  }
  if (ofValues !== undefined) return ofValues;
  const skipped = result.setAside?.find(
    ({ mayHide, what }) => what.endsWith(WITH_VALUE) || (mayHide && what.startsWith("operation '")),
  );
  if (skipped !== undefined && hasOnlyUnknownValues(result))
    return unknown(
      `The ${skipped.what} on line ${skipped.firstLine} was not checked. If it wrote nothing, add --op NAME=ignore. Otherwise it may explain this`,
    );
  const unclear = unclearWrites(history);
  const [first] = unclear;
  if (first !== undefined) {
    const other = await check(withOutcome(history, unclear, "info"));
    if (other.valid === false) return other;
    const answer = canonicalJson(resultOfWrite(first) ?? null).slice(0, 60);
    return unknown(
      `The ${first.invoke.f} on ${positionText(first.invoke)} returned ${answer}, which does not say whether it took effect. Record true or false. A refused ${first.invoke.f} may explain this`,
    );
  }
  return (await withoutBoundedScans(history, check)) ?? result;
}

/** Copies the arguments that only a completion has. An indeterminate operation that lacks one too is dropped. */
function withLateArguments(history: History): { history: History; lacksArgument?: Op | undefined } {
  const { columns, lines } = history;
  const empty = history.operationsWhere(
    (row) => WITH_ELEMENT.includes(columns.f(row)) && lines.value(columns.invoke(row)) === null,
  );
  const argumentOf = ({ completion }: Operation): Json => {
    const value = completion?.value ?? completion?.result ?? null;
    return typeof value === "boolean" ? null : value;
  };
  const late = new Set(empty.filter((it) => argumentOf(it) !== null).map((it) => it.invoke.f));
  if (late.size === 0) return { history };
  const replaced = new Map<number, Op | null>();
  let lacksArgument: Op | undefined;
  for (const operation of empty.filter(({ invoke }) => late.has(invoke.f))) {
    const { completion, invoke } = operation;
    const value = argumentOf(operation);
    const isKnown = value !== null || completion?.type === "ok";
    if (!isKnown && completion?.type !== "fail") lacksArgument ??= invoke;
    replaced.set(invoke.index, isKnown ? { ...invoke, value } : null);
    if (completion === null) continue;
    const { result: _, ...end } = completion;
    replaced.set(completion.index, isKnown ? { ...end, value } : null);
  }
  const ops = history.ops.flatMap((op) =>
    replaced.has(op.index) ? (replaced.get(op.index) ?? []) : { line: lineOf(op), ...op },
  );
  return { history: new History(ops, history.facts), lacksArgument };
}

/** Null if the scans have no field of their own. */
async function withoutBoundedScans(history: History, check: Check): Promise<CheckerResult | null> {
  const field = history.facts.setAside.find(({ what }) => what.endsWith(ON_SCANS));
  const scans = history.operationsWhere((row) => SCANS.includes(history.columns.f(row)));
  if (field === undefined || scans.length === 0) return null;
  const other = await check(withOutcome(history, scans, "fail"));
  if (other.valid === false) return other;
  throw wrongLine(
    { index: 0, line: field.firstLine ?? 1 },
    `the ${field.what} may be a limit or a bound, and the history is INVALID only if each scan covers its whole prefix`,
    "Remove the scans that have a limit or an end. If the field is neither, add --field ignore=NAME.",
  );
}

function withOutcome(history: History, some: readonly Operation[], type: "info" | "fail"): History {
  const ends = new Set(some.map(({ completion }) => completion?.index));
  const ops = history.ops.map((op) => (ends.has(op.index) ? { ...op, type } : op));
  return new History(ops, history.facts);
}
