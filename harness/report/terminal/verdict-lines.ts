import { NS_PER_MS } from "../../core/ids.ts";
import { durationText } from "../../core/text/numbers.ts";
import { UNKNOWN_CAUSE_TEXTS } from "../../core/verdicts/unknown-cause.ts";
import { anomalyLabelText, transactionAnomalyIn } from "../facts/anomaly-label.ts";
import { beyondClaimText } from "../facts/beyond-claim.ts";
import { headlineOf, nonValidResults, type Tone } from "../facts/headline.ts";
import { briefNotTestedTexts } from "../facts/not-tested.ts";
import type { ReportFinding } from "../facts/report-findings.ts";
import { skippedOperationTexts } from "../facts/skipped-operations.ts";
import type { RunData } from "../run-data.ts";
import type { Line, Style } from "../text/terminal-line.ts";

const MAX_OBJECTIONS = 2;
const MAX_NOT_TESTED = 4;
const REASON_ROWS = 6;
const TONE_STYLES = {
  valid: "green",
  invalid: "red",
  unknown: "magenta",
} as const satisfies Record<Tone, Style>;

/** The verdict and the run's parameters. Planted bugs come last because the list can be long. */
export function headLine({ verdict }: RunData): Line {
  const { tone, word, sign } = headlineOf(verdict.valid);
  const facts = [
    `${verdict.system} / ${verdict.workload} on ${verdict.driver}`,
    `seed ${verdict.seed}`,
    durationText(verdict.durationMs * NS_PER_MS),
    ...(verdict.interrupted ? ["INTERRUPTED"] : []),
    ...(verdict.bugs.length > 0 ? [`bug ${verdict.bugs.join(", ")}`] : []),
  ];
  return {
    label: null,
    text: `${sign} ${word}  ${facts.join(" · ")}`,
    style: ["bold", TONE_STYLES[tone]],
    rows: 2,
  };
}

/** The reason, what was not tested, other checkers' invalid or unknown results, unclaimed faults, and skipped operations. */
export function verdictLines(data: RunData, findings: readonly ReportFinding[]): readonly Line[] {
  const { verdict } = data;
  const others = nonValidResults(verdict).filter(({ reason }) => reason !== verdict.reason);
  return [
    ...anomalyLine(findings),
    ...(verdict.unknownBecause
      ? [{ label: "meaning", text: UNKNOWN_CAUSE_TEXTS[verdict.unknownBecause] }]
      : []),
    { label: "reason", text: verdict.reason, style: "bold", rows: REASON_ROWS },
    ...notTestedLines(data),
    ...others.slice(0, MAX_OBJECTIONS).map(({ checker, valid, reason }, i) => {
      const { sign } = headlineOf(valid);
      return { label: `${sign} ${checker}`, text: reason, rows: 2, spare: i > 0 };
    }),
    ...beyondClaimLine(beyondClaimText(data)),
    ...skippedOperationTexts(data).map((text) => {
      return { label: "not checked", text, style: "yellow" as const, rows: 2 };
    }),
  ];
}

/** After a violation, these lines give way to the counterexample if the summary is too long. */
function notTestedLines({ verdict }: RunData): readonly Line[] {
  const all = briefNotTestedTexts(verdict);
  const shown = all.length > MAX_NOT_TESTED ? all.slice(0, MAX_NOT_TESTED - 1) : all;
  const more = shown.length < all.length ? [`${all.length - shown.length} more in the report`] : [];
  return [...shown, ...more].map((text, at) => {
    const label = at === 0 ? "Not tested" : "";
    return { label, text, style: "yellow", rows: 3, spare: verdict.valid === false };
  });
}

function anomalyLine(findings: readonly ReportFinding[]): readonly Line[] {
  const anomaly = transactionAnomalyIn(findings);
  if (anomaly === null) return [];
  const { meaning } = anomaly;
  const text = `${anomalyLabelText(anomaly)}${meaning === null ? "" : `: ${meaning}`}`;
  return [{ label: "anomaly", text, style: "bold", rows: 2 }];
}

function beyondClaimLine(text: string | null): readonly Line[] {
  return text === null ? [] : [{ label: "unclaimed fault", text, style: "yellow", rows: 2 }];
}
