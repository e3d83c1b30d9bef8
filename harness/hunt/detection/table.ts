import type { DetectionRate } from "./rates.ts";

const HEAD = ["bug", "with", "found", "of", "95 %", "median time", "unknown"];

/** Renders a Markdown table with one row per bug, and a summary. Omits columns in which no row has a value. */
export function detectionTable(rates: readonly DetectionRate[]): string {
  const rows = rates.map(cellsOf);
  const isShown = (_: unknown, at: number) => !rows.length || rows.some((row) => row[at] !== "");
  const line = (cells: readonly unknown[]): string => `| ${cells.filter(isShown).join(" | ")} |`;
  const often = rates.filter(({ found, runs }) => 2 * found >= runs);
  const never = rates.filter(({ found }) => found === 0).map(({ bug }) => bug);
  return `${[
    line(HEAD),
    `|${"---|".repeat(HEAD.filter(isShown).length)}`,
    ...rows.map(line),
    `\nFound by at least half of the runs: ${often.length} of ${rates.length} bugs.`,
    ...(never.length === 0 ? [] : [`Never found: ${never.join(", ")}.`]),
  ].join("\n")}\n`;
}

function cellsOf(rate: DetectionRate): readonly (string | number)[] {
  const { bug, conditions, found, interval, medianMs, runs, unknown } = rate;
  const set = Object.entries(conditions.settings).map((pair) => pair.join("="));
  return [
    `\`${bug}\``,
    [conditions.workload, ...set].join(", "),
    found,
    runs,
    `${percent(interval.low)}–${percent(interval.high)} %`,
    medianMs === null ? "" : `${(medianMs / 1_000).toFixed(1)} s`,
    unknown,
  ];
}

function percent(rate: number): string {
  return (100 * rate).toFixed(0);
}
