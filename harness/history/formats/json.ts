import { UsageError } from "../../core/errors.ts";
import type { Json } from "../../core/values/json.ts";
import type { Format } from "../reading/format.ts";
import { JsonElements } from "../reading/json-elements.ts";
import { jsonIn, recordOfJson } from "../reading/json-entry.ts";
import { JsonScanner } from "../reading/json-scanner.ts";
import { RecordReader } from "../reading/records/record-reader.ts";

/** JSON objects in one array or in sequence. An object can span several lines. */
export const json: Format = {
  name: "json",
  summary: "one array of operations, as elle-cli takes them, or objects on several lines",
  recognises: (beginning) =>
    /^\s*\[\s*(?:\{|\]|$)/.test(beginning) || /^\s*\{(?:.*[[{,])?\s*\n/.test(beginning),
  hasFields: true,
  read(sink, names) {
    const records = new RecordReader(sink, names, "json");
    const scanner = new JsonScanner();
    const elements = new JsonElements(sink.file, {
      levelOf: (first) => (first === "[" ? 1 : 0),
      visit(text, line, isFollowed) {
        const entry = records.mayScan ? scanner.entry(text, 0, line) : null;
        if (
          entry !== null &&
          scanner.at === text.length &&
          records.takeScanned(entry, scanner.index)
        )
          return;
        records.take(
          recordOfJson(parsed(text, line, sink.file), line, sink.file),
          line,
          isFollowed,
        );
      },
    });
    return {
      take: (piece) => elements.take(piece),
      end() {
        elements.end();
        records.end();
      },
      stop: () => records.stop(),
    };
  },
};

/** @throws UsageError that names file and line. */
export function parsed(text: string, line: number, file: string): Json {
  const value = jsonIn(text);
  if (!(value instanceof SyntaxError)) return value;
  throw new UsageError(`${file}:${line}: ${value.message}\n  ${text.slice(0, 200)}`, {
    cause: value,
    hint: "The file is not valid JSON. Name its format with --format.",
  });
}
