import { skippedItemText } from "../../core/history/skipped.ts";
import { type Ladder, ladderIn } from "../../core/verdicts/ladder.ts";
import type { CheckerResult, Finding } from "../../core/verdicts/verdict.ts";
import { asJson } from "../../report/text/as-json.ts";
import { ladderText, strongestText } from "../../report/text/ladder.ts";
import { countOf } from "../../report/text/numbers.ts";
import { type Chosen, chosenText } from "../../run/check/choose-checker.ts";
import type { CheckedHistory } from "../../run/check/survey-file.ts";
import type { Claims } from "../../run/claims.ts";
import type { ExitCode } from "../exit-code.ts";
import { print, printStatus } from "../output.ts";
import type { CheckFlags } from "./check-flags.ts";

/** The result of one checker on one history. */
export interface Report extends CheckedHistory {
  readonly checker: string;
  /** Null if the checker does not use claims. */
  readonly claims: Claims | null;
  readonly onlyMeasures: boolean;
  /** Null if the user named the checker and its model. */
  readonly chosen: Chosen | null;
  readonly warnings: readonly string[];
}

/** Prints the report as text or JSON, and returns the exit code. */
export function printReport(flags: CheckFlags, history: string, found: Report): ExitCode {
  const { checker, claims, operationCount, warnings } = found;
  const chosen = operationCount === 0 ? null : found.chosen;
  for (const warning of warnings) printStatus(`Warning: ${warning}`);
  const result = operationCount === 0 ? EMPTY_HISTORY : found.result;
  const { valid } = result;
  const document = { schema: 1, valid, history, operations: operationCount };
  print(
    flags.json
      ? asJson({
          ...document,
          ...(claims !== null && { claims: claims.models }),
          ...(chosen !== null && { chosen }),
          ...(warnings.length > 0 && { warnings }),
          checkers: { [checker]: result },
        })
      : asText({ ...found, chosen, result }),
  );
  return valid === true ? 0 : valid === false ? 1 : 2;
}

const EMPTY_HISTORY: CheckerResult = {
  valid: "unknown",
  reason: "The history has no operations, so nothing was checked.",
};

const HEADLINES: Readonly<Record<string, string>> = {
  true: "VALID",
  false: "INVALID",
  unknown: "UNKNOWN",
};

function asText(found: Report): string {
  const { checker, chosen, claims, operationCount, result } = found;
  const { reason = "holds", findings = [] } = result;
  const ladder = ladderIn(result.details);
  const isMeasured = found.onlyMeasures && result.valid === true;
  const strongest =
    isMeasured && ladder !== null ? `, strongest satisfied: ${strongestText(ladder)}` : "";
  const lines = [
    `${isMeasured ? "MEASURED" : HEADLINES[String(result.valid)]}  ${operationCount} operations${strongest}`,
    `${checker}: ${reason}`,
    ...(result.measurements ?? []).map(({ name, text }) => `  ${name}: ${text}`),
    ...(chosen === null ? [] : [chosenText(chosen)]),
    ...(result.setAside ?? []).map((skipped) => `not checked: ${skippedItemText(skipped)}`),
    ...(claims === null ? [] : [`claimed: ${claimsText(claims)}`]),
    ...(ladder === null
      ? counterexampleLines(findings)
      : [...ladderText(ladder), ...omittedLines(ladder, findings)]),
  ];
  return `${lines.join("\n")}\n`;
}

function counterexampleLines(findings: readonly Finding[]): readonly string[] {
  return findings.flatMap(({ message }) => message.split("\n").map((line) => `  ${line}`));
}

/** The consistency hierarchy shows one counterexample per model. This line counts the others. */
function omittedLines({ rungs }: Ladder, findings: readonly Finding[]): readonly string[] {
  const more = findings.filter(({ message }) => rungs.every(({ proof }) => proof !== message));
  if (more.length === 0) return [];
  return [
    `${countOf(more.length, "more counterexample")} to the claimed models: use --json to see all`,
  ];
}

function claimsText({ models, source }: Claims): string {
  if (models === null) return "nothing (use --claims MODEL,... to require models)";
  const names = models.length === 0 ? "no model" : models.join(", ");
  return `${names} (${source})`;
}
