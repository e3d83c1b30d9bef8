import { styleText } from "node:util";
import { oneLine } from "../../core/text/visible.ts";

export type Style = Parameters<typeof styleText>[0];

export interface LineOptions {
  readonly color: boolean;
  /** Terminal width in columns. Only lines that must stay copyable can exceed it. */
  readonly width: number;
}

/** A summary line before wrapping and truncation. */
export interface Line {
  /** Shown in the left column. If null, the text starts at the left edge. */
  readonly label: string | null;
  readonly text: string;
  readonly style?: Style;
  /** Maximum number of rows for the text. Default: 1. */
  readonly rows?: number;
  /** Never wrap or truncate the text. Used for paths and commands. */
  readonly whole?: boolean;
  /** The text is already one safe row, whose spaces form columns. */
  readonly isLaidOut?: boolean;
  /** The line can be dropped if the summary is too long. */
  readonly spare?: boolean;
}

const LABEL_WIDTH = 16;
const MIN_TEXT_WIDTH = 20;
/** Longer than any command that a shell is given in practice. */
const MAX_CHARS = 8_000;

/**
 * Renders all lines. If they need more than `maxRows` rows, drops `spare` lines, last first, and then truncates the
 * longest texts.
 */
export function renderLines(
  lines: readonly Line[],
  options: LineOptions,
  maxRows: number,
): readonly string[] {
  const blockOf = (line: Line) => ({ line, rows: renderLine(line, options) });
  const blocks = lines.map(blockOf);
  const rowCount = () => blocks.reduce((sum, { rows }) => sum + rows.length, 0);
  while (rowCount() > maxRows) {
    const last = blocks.findLastIndex(({ line }) => line.spare === true);
    if (last === -1) break;
    blocks.splice(last, 1);
  }
  while (rowCount() > maxRows) {
    const most = Math.max(...blocks.map(({ rows }) => rows.length));
    const longest = blocks.findLastIndex(({ rows }) => rows.length === most);
    const line = blocks[longest]?.line;
    if (line === undefined || most === 1) break;
    blocks[longest] = blockOf({ ...line, rows: most - 1 });
  }
  return blocks.flatMap(({ rows }) => rows);
}

/** Renders any text as rows whose only control characters are Faultline's own color codes. */
export function renderLine(line: Line, options: LineOptions): readonly string[] {
  const { label, text, style, whole, rows = 1 } = line;
  if (line.isLaidOut) return [text];
  const indent = label === null ? 0 : LABEL_WIDTH + 2;
  const margin = label === null ? "" : `  ${inColumn(oneLine(label, 60), LABEL_WIDTH - 1)} `;
  const room = Math.max(MIN_TEXT_WIDTH, options.width - indent);
  const shown = oneLine(text, MAX_CHARS);
  return (whole ? [shown] : wrapped(shown, room, rows)).map((row, i) => {
    const before = i === 0 ? margin : " ".repeat(indent);
    if (!options.color) return `${before}${row}`.trimEnd();
    return `${styled("dim", before)}${style === undefined ? row : styled(style, row)}`;
  });
}

/** Wraps at word boundaries into at most `rows` rows of `room` characters. Truncates the rest with `…`. */
function wrapped(text: string, room: number, rows: number): readonly string[] {
  if (text.length <= room) return [text];
  if (rows === 1) return [`${text.slice(0, room - 1)}…`];
  const space = text.lastIndexOf(" ", room);
  const end = space > room / 2 ? space : room;
  return [text.slice(0, end), ...wrapped(text.slice(end).trimStart(), room, rows - 1)];
}

/** Pads or truncates `text` to exactly `width` characters. */
function inColumn(text: string, width: number): string {
  return text.length > width ? `${text.slice(0, width - 1)}…` : text.padEnd(width);
}

/** Applies the style even if stdout is not a terminal: the caller decides whether to use color. */
function styled(style: Style, text: string): string {
  return text === "" ? "" : styleText(style, text, { validateStream: false });
}
