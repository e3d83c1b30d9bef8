import { parse } from "csv-parse/sync";
import type { Names } from "../format.ts";
import { fieldNamed, plainName } from "../records/field-names.ts";

/** Title rows may come before the header, up to this many lines. */
const MOST_LINES = 50;
const DELIMITERS = [",", "\t", ";", "|"];
/** Data rows and log lines are ruled out by their brackets, colons and length. */
const NAME = /^:?[^{}:]{0,60}$/;

export interface Header {
  /** From 1. */
  readonly line: number;
  readonly delimiter: string;
}

/** Finds the row that names the most fields, at least two. Excel's `sep=;` line may state the delimiter. */
export function findHeader(beginning: string, { fields = {} }: Names): Header | null {
  const lines = beginning.split("\n", MOST_LINES).map((line) => line.replace(/\r+$/, ""));
  const stated = /^\uFEFF?"?sep=(.)/i.exec(lines[0] ?? "")?.[1];
  const mapped = Object.values(fields).flatMap((names) => names.split(",").map(plainName));
  const isField = (cell: string) =>
    fieldNamed(cell) !== undefined || mapped.includes(plainName(cell));
  let best: Header | null = null;
  let most = 1;
  for (const [at, text] of lines.entries())
    for (const delimiter of stated === undefined ? DELIMITERS : [stated]) {
      const cells = text.includes(delimiter) ? cellsOf(text, delimiter) : [];
      if (!cells.every((cell) => NAME.test(cell))) continue;
      if (cells.some((cell) => /^\s*-?\d+\s*$|^:(?:invoke|ok|fail|info)$/.test(cell))) continue;
      const count = cells.filter(isField).length;
      if (count <= most) continue;
      most = count;
      best = { line: at + 1, delimiter };
    }
  return best;
}

function cellsOf(line: string, delimiter: string): readonly string[] {
  const options = { delimiter, bom: true, relax_quotes: true, skip_records_with_error: true };
  return parse(line, options)[0] ?? [];
}
