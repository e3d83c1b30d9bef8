import { type Ladder, ladderIn } from "../../core/ladder.ts";
import { setAsideText } from "../../core/set-aside.ts";
import type { CheckerResult, Finding } from "../../core/verdict.ts";
import { asJson } from "../../report/text/as-json.ts";
import { ladderText, strongestText } from "../../report/text/ladder.ts";
import { countOf } from "../../report/text/numbers.ts";
import type { CheckedHistory } from "../../run/check/checked-history.ts";
import { type Chosen, chosenText } from "../../run/check/choose-checker.ts";
import type { Claims } from "../../run/claims.ts";
import type { ExitCode } from "../exit-code.ts";
import { print, say } from "../output.ts";
import type { CheckFlags } from "./check-flags.ts";

/** What one checker found in one history. */
export interface Report extends CheckedHistory {
  readonly checker: string;
  /** Null: what is claimed makes no difference. */
  readonly claims: Claims | null;
  readonly onlyMeasures: boolean;
  /** Null if the user named the checker and its model. */
  readonly chosen: Chosen | null;
  readonly warnings: readonly string[];
}

/** Prints it, as text or as JSON. */
export function printReport(flags: CheckFlags, history: string, found: Report): ExitCode {
  const { checker, claims, operationCount, warnings } = found;
  const chosen = operationCount === 0 ? null : found.chosen;
  for (const warning of warnings) say(`Warning: ${warning}`);
  const result = operationCount === 0 ? NOTHING : found.result;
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

const NOTHING: CheckerResult = {
  valid: "unknown",
  reason: "There is no operation in it: that proves nothing.",
};

const WORDS: Readonly<Record<string, string>> = {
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
    isMeasured && ladder !== null ? `, strongest that holds: ${strongestText(ladder)}` : "";
  const lines = [
    `${isMeasured ? "MEASURED" : WORDS[String(result.valid)]}  ${operationCount} operations${strongest}`,
    `${checker}: ${reason}`,
    ...(chosen === null ? [] : [chosenText(chosen)]),
    ...(result.setAside ?? []).map((aside) => `set aside: ${setAsideText(aside)}`),
    ...(claims === null ? [] : [`claimed: ${claimsText(claims)}`]),
    ...(ladder === null
      ? proofText(findings)
      : [...ladderText(ladder), ...untold(ladder, findings)]),
  ];
  return `${lines.join("\n")}\n`;
}

function proofText(findings: readonly Finding[]): readonly string[] {
  return findings.flatMap(({ message }) => message.split("\n").map((line) => `  ${line}`));
}

/** A ladder shows one proof against each model: enough for people to believe it. */
function untold({ rungs }: Ladder, findings: readonly Finding[]): readonly string[] {
  const more = findings.filter(({ message }) => rungs.every(({ proof }) => proof !== message));
  if (more.length === 0) return [];
  return [`${countOf(more.length, "more proof")} against what was claimed: --json shows all`];
}

function claimsText({ models, source }: Claims): string {
  if (models === null) return "nobody said what must hold; --claims model,... does";
  const names = models.length === 0 ? "no model" : models.join(", ");
  return `${names} (${source})`;
}
