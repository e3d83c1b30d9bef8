import { UsageError } from "../../../core/errors.ts";
import { wordOf } from "../../../core/exact.ts";
import { canonicalJson, isJsonArray, type Json, type JsonObject } from "../../../core/json.ts";
import { isOpType } from "../../../core/op.ts";
import { ednEntries } from "../edn/edn-entries.ts";
import { plainWords, withPlainNames } from "../edn/plain-words.ts";
import type { Entry, Format } from "../format.ts";
import { processIn } from "../processes.ts";
import { momentOf } from "../times.ts";

/**
 * Histories of Jepsen, Knossos and Elle: one vector or list of operations, or one operation after another, each a map or a
 * tagged record.
 *
 * Examples of Elle leave out what it does not need: without `:f` an operation is a transaction, and all without `:process`
 * are those of one client.
 */
export const edn: Format = {
  name: "edn",
  summary: "maps of :process, :type, :f and :value, as Jepsen, Knossos and Elle write them",
  recognises(beginning) {
    const text = beginning.replace(/^(?:\s|;.*\n?)+/, "");
    return /^(?:#[\w.]+\s*)?[[({]/.test(text) && /:(?:process|type|f)\s/.test(text);
  },
  read: (sink) => ednEntries(sink, (value, line) => entryOf(value, line, sink.file)),
};

/** The operation that a map describes. @throws UsageError that names file, line and what is wrong. */
export function entryOf(value: Json, line: number, file: string): Entry {
  const wrong = (problem: string) => wrongOperation(`${file}:${line}: ${problem}`, value);
  const fields = fieldsOf(value);
  if (fields === null) throw wrong("operation: it is no map");
  const type = wordOf(fields[":type"] ?? null);
  if (!isOpType(type)) throw wrong("type: it must be :invoke, :ok, :fail or :info");
  const process = processIn(fields[":process"]);
  if (process === null) throw wrong("process: it must be a number or a word");
  const f = wordOf(fields[":f"] ?? "txn");
  if (typeof f !== "string") throw wrong("f: it must be a word");
  const time = momentOf(fields[":time"]);
  if (time === null) throw wrong("time: it must be a whole number of nanoseconds");
  const { ":error": error, ":key": key, ":node": node, ":observed": observed } = fields;
  const found = fields[":value"] ?? null;
  return {
    line,
    process,
    type,
    f,
    ...(key !== undefined && { key }),
    value: process === "nemesis" ? plainWords(found) : withPlainNames(found),
    ...(time !== undefined && { time }),
    ...(typeof node === "string" && { node: wordOf(node) }),
    ...(error !== undefined && { error: plainWords(error) }),
    ...(observed !== undefined && { observed }),
    ...((fields[":final?"] ?? fields[":final"]) === true && { final: true }),
  };
}

function fieldsOf(value: Json): JsonObject | null {
  if (typeof value !== "object" || value === null || isJsonArray(value)) return null;
  const [name, ...more] = Object.keys(value);
  const isTagged = more.length === 0 && name !== undefined && /^#.*[a-z]\.?Op$/i.test(name);
  return isTagged ? fieldsOf(value[name] ?? null) : value;
}

function wrongOperation(problem: string, value: Json): UsageError {
  return new UsageError(`${problem} in ${canonicalJson(value).slice(0, 120)}`, {
    hint: "An operation is a map with :process, :type (:invoke :ok :fail :info), :f and :value.",
  });
}
