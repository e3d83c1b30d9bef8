import { oneLine } from "../../core/text/visible.ts";
import { shortened } from "./program-steps.ts";
import { framesText, type Remark, type Step, shortFramesText } from "./step.ts";
import type { Story } from "./story.ts";

/** With the verdict and the commands, a story of this size fills 25 lines. */
export const TERMINAL_STORY_ROWS = 13;
const TEXT_CHARS = 130;
/** Most texts are shorter, so the lines of code form a column. */
const COLUMN_CHARS = 88;
const RACE_INDENT_CHARS = 32;
/** For output that does not go to a terminal. */
const DEFAULT_WIDTH = 180;
/** If less is left for the text, a line of code is shown as only its file's name. */
const READABLE_CHARS = 60;
const LEAST_CHARS = 20;

/** One line for each step: its number in the trace, the time, the leader, the node, what happened, and the line of code. */
export function storyLines(
  story: Story | null,
  width = process.stdout.columns || DEFAULT_WIDTH,
): readonly string[] {
  if (story === null) return [];
  const { race, steps } = story;
  const raceIndent = `${" ".repeat(width < DEFAULT_WIDTH ? 2 : RACE_INDENT_CHARS)}│ `;
  const rows = steps.flatMap((step) => {
    const { atUs, event, operation, remarks, who } = step;
    const indent = operation === race?.[1] ? raceIndent : "";
    const rowOf = (remark: Remark, head: readonly string[], lead: string) => ({
      head,
      text: `${indent}${lead}${oneLine(remark.text, TEXT_CHARS)}`,
      code: oneLine(shortFramesText(remark.frames), 2 * TEXT_CHARS),
    });
    const head = [
      event === null ? "" : `#${event}`,
      secondsText(atUs),
      leadersText(step),
      oneLine(who, 30),
    ];
    return [rowOf(step, head, ""), ...remarks.map((it) => rowOf(it, ["", "", "", ""], "  "))];
  });
  const widest = (cellOf: (row: (typeof rows)[number]) => string | undefined): number =>
    Math.max(...rows.map((it) => cellOf(it)?.length ?? 0));
  const widths = [0, 1, 2, 3].map((at) => widest(({ head }) => head[at]));
  const room = widths.reduce((left, it) => left - (it && it + 2), width - 4);
  const isNarrow = room - widest(({ code }) => code) < READABLE_CHARS;
  const shown = (code: string): string => (isNarrow ? code.replace(/.*(?:\/| via )/, "") : code);
  const column = Math.min(
    widest(({ text }) => text),
    COLUMN_CHARS,
    room - widest(({ code }) => shown(code)),
  );
  return rows.map(({ code, head, text }) => {
    const padded = head.flatMap((cell, at) => {
      const chars = widths[at] ?? 0;
      return chars === 0 ? [] : [at < 2 ? cell.padStart(chars) : cell.padEnd(chars)];
    });
    const fitted = shortened(text, Math.max(LEAST_CHARS, room - shown(code).length));
    return `  ${[...padded, fitted.padEnd(column), shown(code)].join("  ")}`.trimEnd();
  });
}

export function leadersText({ leaders }: Step): string {
  if (leaders === undefined) return "";
  return leaders.length === 0 ? "[no leader]" : `[leader ${oneLine(leaders.join(","), 20)}]`;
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
    const { atUs, event, kind, leaders, remarks, who: node } = step;
    return { event, atUs, node, kind, leaders, ...factsOf(step), remarks: remarks.map(factsOf) };
  });
}
