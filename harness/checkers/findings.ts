import type { CheckerResult, Finding, LostWrites } from "../core/verdicts/verdict.ts";
import { withDoubts } from "../core/verdicts/verdict.ts";

/** The maximum number of findings that are reported individually. */
export const MOST_FINDINGS = 10;

/** Takes the first few findings, because a store that lacks a guarantee violates it thousands of times. */
export function takeMost(findings: Iterable<Finding>): readonly Finding[] {
  const taken: Finding[] = [];
  for (const finding of findings) {
    taken.push(finding);
    if (taken.length === MOST_FINDINGS) break;
  }
  return taken;
}

/**
 * Returns invalid if there are findings, otherwise unknown if `unknownReason` is set, otherwise valid.
 * @param violations the most severe first.
 * @param reason why the result is invalid. Default: the message of the first finding.
 */
export function verdictOn(
  violations: readonly Finding[],
  unknownReason: string | null,
  more: Pick<CheckerResult, "details">,
  reason = `${violations[0]?.message}${othersThan(violations)}`,
): CheckerResult {
  const doubts = unknownReason === null ? [] : [{ reason: unknownReason }];
  if (violations.length > 0)
    return withDoubts({ valid: false, reason, findings: sampleOf(violations), ...more }, doubts);
  return unknownReason === null
    ? { valid: true, ...more }
    : { valid: "unknown", reason: unknownReason, ...more };
}

/** The first findings, but with one of each anomaly and group, so that a frequent failure does not hide the others. */
function sampleOf(findings: readonly Finding[]): readonly Finding[] {
  const firsts = new Map<string, Finding>();
  for (const finding of findings) {
    const name = `${finding.anomaly} ${finding.group}`;
    if (!firsts.has(name)) firsts.set(name, finding);
  }
  const all = new Set([...firsts.values(), ...findings.slice(0, MOST_FINDINGS)]);
  const kept = new Set(takeMost(all));
  return findings.filter((finding) => kept.delete(finding));
}

/** Puts the total of lost writes at the start of an invalid result's reason, if any were lost. */
export function withLostWrites(result: CheckerResult, lostWrites: LostWrites): CheckerResult {
  const { acknowledged, isLowerBound, lost } = lostWrites;
  if (result.valid !== false || lost === 0) return result;
  const writes = acknowledged === 1 ? "write" : "writes";
  const total = `${isLowerBound ? "At least " : ""}${lost} of ${acknowledged} acknowledged ${writes} ${lost === 1 ? "was" : "were"} lost.`;
  return { ...result, reason: `${total} ${result.reason ?? ""}`.trim(), lostWrites };
}

/** A reason that begins with the name of the first anomaly. */
export function namedReason(violations: readonly Finding[]): string {
  const { anomaly, message = "" } = violations[0] ?? {};
  // A step that ends with a comma continues in the next step.
  const steps = message.replaceAll(",\n", ", ").replaceAll("\n", "; ");
  return `${anomaly}: ${steps}${othersThan(violations)}.`;
}

function othersThan(violations: readonly Finding[]): string {
  return violations.length > 1 ? ` (and ${violations.length - 1} more)` : "";
}
