import { CsvError, parse } from "csv-parse/sync";
import { UsageError } from "../../core/errors.ts";
import { wordOf } from "../../core/values/exact.ts";
import type { Json } from "../../core/values/json.ts";
import { corruptionOf, hasDecimalComma, isLocalNumber, valueOfCell } from "../reading/csv/cells.ts";
import { findHeader, type Header } from "../reading/csv/header.ts";
import type { EntrySink, Format, Names } from "../reading/format.ts";
import { type Field, fieldNamed, mappingsOf, plainName } from "../reading/records/field-names.ts";
import { RecordReader } from "../reading/records/record-reader.ts";

/** A table with a header row. The delimiter is a comma, a tab, a semicolon or a vertical bar. */
export const csv: Format = {
  name: "csv",
  summary: "a table with a header row, and commas or semicolons between the cells",
  hasFields: true,
  recognises: (beginning, names) => (delimiterOf(beginning, names) ?? "\t") !== "\t",
  read(sink, names) {
    const pieces: string[] = [];
    return {
      take: (piece) => void pieces.push(piece),
      end: () => readTable(pieces.join(""), sink, names),
    };
  },
};

/** The same reader: it finds the delimiter itself. */
export const tsv: Format = {
  ...csv,
  name: "tsv",
  summary: "a table with a header row, and tabs between the cells",
  recognises: (beginning, names) => delimiterOf(beginning, names) === "\t",
};

/** JSON, EDN and Jepsen's logs are never tables, whatever their lines look like. */
const OTHER_FORMAT = /^\s*(?:\{|[[(]\s*[[{#])|\{:\w|\bjepsen\.\w+ ?[-:] /;

function delimiterOf(beginning: string, names: Names): string | undefined {
  const firstLines = beginning.trimStart().split("\n", 2);
  const start = /^[[(]\s*$/.test(firstLines[0] ?? "") ? firstLines.join("") : (firstLines[0] ?? "");
  return OTHER_FORMAT.test(start) ? undefined : findHeader(beginning, names)?.delimiter;
}

const TIMES: readonly (string | undefined)[] = ["time", "start", "end", "duration"];

interface Row {
  readonly cells: readonly string[];
  readonly line: number;
}

function readTable(text: string, sink: EntrySink, names: Names): void {
  const { file } = sink;
  const header = findHeader(text, names);
  if (header === null)
    throw new UsageError(
      `${file}:1: no header row found: ${text.trimStart().split(/\r?\n/, 1)[0]?.slice(0, 120)}`,
      {
        hint: "Start the file with a row such as process,type,f,key,value, or map your column names, as in --field process=who --field f=what.",
      },
    );
  text.split("\n", header.line - 1).forEach((title, at) => {
    if (/[^\s,;|"]/.test(title) && !/^\uFEFF?"?sep=/i.test(title)) sink.skip(TITLE, at + 1);
  });
  const [first, ...rows] = rowsOf(text, header, file);
  const heads = first?.cells ?? [];
  const columns = columnsOf(heads, `${file}:${header.line}`);
  const fields = fieldsOf(columns, names);
  const isOfText = holdsText(rows, fields.indexOf("f"), names);
  const hasLists = rows.some(({ cells }) =>
    cells.some((cell, at) => fields[at] !== undefined && cell.startsWith("[")),
  );
  const hasDecimalCommas =
    header.delimiter === ";" &&
    rows.some(({ cells }) =>
      cells.some((cell, at) => fields[at] !== "ignore" && hasDecimalComma(cell)),
    );
  const records = new RecordReader(sink, names, "csv");
  for (const { cells, line } of rows) {
    if (cells.every((cell, at) => cell === heads[at])) continue;
    const record: Record<string, Json> = {};
    for (const [at, cell] of cells.entries()) {
      const column = columns[at];
      if (cell === "" && !heads[at]) continue;
      if (column === undefined)
        throw new UsageError(
          `${file}:${line}: the row has ${cells.length} cells, but the header has ${heads.length}`,
          {
            hint: `Put double quotes around cells that contain the delimiter, as in "[1${header.delimiter}2]".`,
          },
        );
      const field = fields[at];
      const corruption = field === undefined || field === "ignore" ? null : corruptionOf(cell);
      if (corruption !== null)
        throw new UsageError(`${file}:${line}: ${cell} in column "${column}" is ${corruption}`, {
          hint: "Use the original file, or format the column as text before the spreadsheet imports it.",
        });
      if (hasDecimalCommas && TIMES.includes(field) && /^[1-9]\d{0,2}\.\d{3}$/.test(cell))
        throw new UsageError(
          `${file}:${line}: the point in ${cell} in column "${column}" may separate thousands, because other cells have a decimal comma`,
          { hint: "Write times without thousands separators." },
        );
      const isDecimal = header.delimiter === ";" && TIMES.includes(field) && hasDecimalComma(cell);
      const value = valueOfCell(isDecimal ? cell.replace(",", ".") : cell, file);
      const isValue = field === "value" || field === "input" || field === "output";
      if (isValue && hasLists && isLocalNumber(cell))
        throw new UsageError(
          `${file}:${line}: ${cell} in column "${column}" cannot be compared with the numbers in lists`,
          {
            hint: "Write numbers without thousands separators and with a decimal point. Write a list as [1 2].",
          },
        );
      const isNumber = /^-?\d/.test(cell);
      record[column] = isOfText && isValue && isNumber ? cell : value;
    }
    records.take(record, line);
  }
  records.end();
}

/** The header and the rows below it that are not empty, with their cells trimmed. */
function rowsOf(text: string, { delimiter, line: first }: Header, file: string): readonly Row[] {
  let begin = 0;
  for (let line = 1; line < first; line++) begin = text.indexOf("\n", begin) + 1;
  const rows: Row[] = [];
  let line = first;
  try {
    parse(text.slice(begin).replace(/\r+\n/g, "\n"), {
      delimiter,
      record_delimiter: "\n",
      bom: true,
      ltrim: delimiter !== "\t",
      relax_quotes: true,
      relax_column_count: true,
      on_record(record: string[]) {
        const cells = record.map((cell) => cell.trim());
        if (cells.some((cell) => cell !== "")) rows.push({ cells, line });
        line++;
        for (const cell of record) if (cell.includes("\n")) line += cell.split("\n").length - 1;
        return null;
      },
    });
  } catch (cause) {
    if (!(cause instanceof CsvError)) throw cause;
    throw new UsageError(`${file}:${line}: a quoted cell is not closed (${cause.code})`, {
      cause,
      hint: "End each quoted cell with a double quote, and write a double quote inside it as two.",
    });
  }
  return rows;
}

function columnsOf(heads: readonly string[], where: string): readonly string[] {
  const columns = heads.map((head, at) => wordOf(head) || `column${at + 1}`);
  const twice = columns.find((name, at) => columns.indexOf(name) !== at);
  if (twice === undefined) return columns;
  throw new UsageError(`${where}: two columns are named "${twice}"`, {
    hint: "Rename or delete one of them.",
  });
}

function fieldsOf(
  columns: readonly string[],
  names: Names,
): readonly (Field | "ignore" | undefined)[] {
  const mappings = mappingsOf(names.fields);
  return columns.map(
    (column) =>
      mappings.find(({ name }) => plainName(name) === plainName(column))?.field ??
      fieldNamed(column),
  );
}

/** `get` and `put` work on strings, and a table cannot tell the string "1" from the number 1. */
function holdsText(rows: readonly Row[], column: number, { ops = {} }: Names): boolean {
  return rows.some(({ cells }) => {
    const f = wordOf(cells[column] ?? "");
    return /^(?:get|put|[01])$/i.test(ops[f] ?? ops[f.toLowerCase()] ?? f);
  });
}

const TITLE = {
  what: "row above the header",
  why: "it is taken for a title",
  mayHide: false,
};
