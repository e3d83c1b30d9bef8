import { evidenceByNode } from "../../core/faults/evidence.ts";
import { faultRecords } from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import type { CheckerResult, Finding } from "../../core/verdicts/verdict.ts";

/** Adds to a violation that a server had lost acknowledged writes before it, and which of its settings allowed that. */
export function withServerDataLoss(result: CheckerResult, history: History): CheckerResult {
  if (result.valid !== false) return result;
  const losses = faultRecords(history).flatMap(({ op, record }) =>
    evidenceByNode(record).flatMap(({ lostData: text }) => (text ? { index: op.index, text } : [])),
  );
  const lossBefore = ({ ops }: Pick<Finding, "ops">): string | undefined =>
    losses.find(({ index }) => index < (ops.at(-1) ?? Number.POSITIVE_INFINITY))?.text;
  const [first = { ops: [] }] = result.findings ?? [];
  const loss = lossBefore(first);
  if (loss === undefined) return result;
  const findings = result.findings?.map((finding) => {
    const text = lossBefore(finding);
    if (text === undefined) return finding;
    const { message, messageParts } = finding;
    const parts = messageParts && { messageParts: [...messageParts, `\n${text}`] };
    return { ...finding, message: `${message}\n${text}`, ...parts };
  });
  return {
    ...result,
    reason: `${result.reason ?? ""} ${loss}`.trim(),
    ...(findings && { findings }),
  };
}
