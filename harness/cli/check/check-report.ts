import { type Claims, chosenText, type HistoryReport } from "../../checkers/check-history.ts";
import { skippedItemText } from "../../core/history/skipped.ts";
import { asJson } from "../../core/text/as-json.ts";
import { countOf } from "../../core/text/numbers.ts";
import { plural } from "../../core/values/plural.ts";
import { type Ladder, ladderIn } from "../../core/verdicts/ladder.ts";
import { ladderText, strongestText } from "../../core/verdicts/ladder-text.ts";
import type { CheckerResult, Finding } from "../../core/verdicts/verdict.ts";
import type { ExitCode } from "../exit-code.ts";
import { print, printStatus } from "../output.ts";

/** Prints the report as text or JSON, and returns the exit code. */
export function printReport(json: boolean, history: string, report: HistoryReport): ExitCode {
  const { chosen, claims, operationCount, results, valid, warnings } = report;
  for (const warning of warnings) printStatus(`Warning: ${warning}`);
  const document = {
    schema: 1,
    valid,
    history,
    operations: operationCount,
    ...(claims !== null && { claims: claims.models }),
    ...(chosen !== null && { chosen }),
    ...(warnings.length > 0 && { warnings }),
    checkers: results,
  };
  if (json) print(asJson(document));
  else for (const [name, result] of Object.entries(results)) print(asText(report, name, result));
  return valid === true ? 0 : valid === false ? 1 : 2;
}

const HEADLINES: Readonly<Record<string, string>> = {
  true: "VALID",
  false: "INVALID",
  unknown: "UNKNOWN",
};

function asText(found: HistoryReport, checker: string, result: CheckerResult): string {
  const { chosen, claims, operationCount } = found;
  const { reason = "holds", findings = [] } = result;
  const ladder = ladderIn(result.details);
  const isMeasured = found.onlyMeasures && result.valid === true;
  const strongest =
    isMeasured && ladder !== null ? `, strongest satisfied: ${strongestText(ladder)}` : "";
  const lines = [
    `${isMeasured ? "MEASURED" : HEADLINES[String(result.valid)]}  ${plural(operationCount, "operation")}${strongest}`,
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
