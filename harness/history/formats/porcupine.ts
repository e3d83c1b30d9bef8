import { UsageError } from "../../core/errors.ts";
import { NEMESIS } from "../../core/ids.ts";
import { canonicalJson } from "../../core/values/json.ts";
import type { Entry, Format } from "../reading/format.ts";
import { edn } from "./edn.ts";

const OPERATIONS = ["get", "put", "append", "delete", "cas"];

/** The key-value histories of Porcupine's test data: EDN with `:f` get, put or append, a `:key`, and strings as values. */
export const porcupine: Format = {
  name: "porcupine",
  summary: "maps of :f :get, :put or :append with a :key, as in Porcupine's test data",
  recognises(beginning, { fields, ops }) {
    if (Object.keys({ ...fields, ...ops }).length > 0) return false;
    const [first = ""] = beginning.trimStart().split("\n", 1);
    return /^\{[^}]*:f\s+:(?:get|put|append)\b/.test(first) && /:key\s/.test(first);
  },
  hasFields: true,
  read: (sink, names) =>
    edn.read(
      {
        file: sink.file,
        entry(entry) {
          const isKnown = OPERATIONS.includes(entry.f) && entry.key !== undefined;
          if (!isKnown && entry.process !== NEMESIS) throw unsupportedOperation(entry, sink.file);
          sink.entry(entry);
        },
        skip: (kind, line) => sink.skip(kind, line),
        withoutRealTime: () => sink.withoutRealTime(),
      },
      names,
    ),
};

function unsupportedOperation({ f, key, line }: Entry, file: string): UsageError {
  const where = key === undefined ? "without a key" : `of key ${canonicalJson(key)}`;
  return new UsageError(`${file}:${line}: the operation is '${f}' ${where}`, {
    hint: "Porcupine's files hold get, put and append with a :key. Try --format edn.",
  });
}
