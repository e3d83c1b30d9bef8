import { oneLine } from "../../core/text/visible.ts";
import { framesText, type Remark, shortFramesText } from "./step.ts";
import type { Story } from "./story.ts";

/** With the verdict and the commands, a story of this size fills 25 lines. */
export const TERMINAL_STORY_ROWS = 13;
const TEXT_CHARS = 130;
/** Most texts are shorter, so the lines of code form a column. */
const COLUMN_CHARS = 88;
const RACE_INDENT = `${" ".repeat(32)}│ `;

/** One line for each step: its number in the trace, the time, the node, what happened, and the line of code. */
export function storyLines(story: Story | null): readonly string[] {
  if (story === null) return [];
  const { race, steps } = story;
  const rows = steps.flatMap((step) => {
    const { atUs, event, operation, remarks, who } = step;
    const indent = operation === race?.[1] ? RACE_INDENT : "";
    const rowOf = (remark: Remark, head: readonly string[], lead: string) => ({
      cells: [...head, `${indent}${lead}${oneLine(remark.text, TEXT_CHARS)}`],
      code: oneLine(shortFramesText(remark.frames), 2 * TEXT_CHARS),
    });
    const head = [event === null ? "" : `#${event}`, secondsText(atUs), oneLine(who, 30)];
    return [rowOf(step, head, ""), ...remarks.map((it) => rowOf(it, ["", "", ""], "  "))];
  });
  const widthOf = (at: number): number =>
    Math.max(...rows.map(({ cells }) => cells[at]?.length ?? 0));
  const widths = [widthOf(0), widthOf(1), widthOf(2), Math.min(widthOf(3), COLUMN_CHARS)];
  return rows.map(({ cells, code }) => {
    const padded = cells.flatMap((cell, at) => {
      const width = widths[at] ?? 0;
      return width === 0 ? [] : [at < 2 ? cell.padStart(width) : cell.padEnd(width)];
    });
    return `  ${[...padded, code].join("  ")}`.trimEnd();
  });
}

export function secondsText(us: number): string {
  return `${(us / 1e6).toFixed(3)} s`;
}

/** The story for `--json`. */
export function storyDocument(story: Story | null): readonly object[] {
  const factsOf = ({ frames, text }: Remark) => ({
    text,
    source: frames.map((it) => framesText([it])),
  });
  return (story?.steps ?? []).map((step) => {
    const { atUs, event, kind, remarks, who: node } = step;
    return { event, atUs, node, kind, ...factsOf(step), remarks: remarks.map(factsOf) };
  });
}
