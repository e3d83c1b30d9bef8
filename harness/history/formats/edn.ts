import type { Format } from "../reading/format.ts";
import { fieldNamed } from "../reading/records/field-names.ts";
import { ednEntries } from "./edn/edn-entries.ts";

/**
 * Jepsen, Knossos and Elle histories: a vector, list or plain sequence of operations, each a map or a tagged record.
 * Elle's examples omit fields: an operation without `:f` is a transaction, and all without `:process` belong to one client.
 */
export const edn: Format = {
  name: "edn",
  summary: "maps of :process, :type, :f and :value, as Jepsen, Knossos and Elle write them",
  recognises(beginning, { fields = {} }) {
    const text = beginning.replace(/^(?:\s|;.*\n?)+/, "");
    if (/^(?:#[\w.]+\s*)?[[({]/.test(text) && /:(?:process|type|f)\s/.test(text)) return true;
    const names = /^[[(]?\s*(?:#[\w.]+\s*)?\{\s*(:[^}]*)/.exec(text)?.[1]?.match(/:[\w-]+/g) ?? [];
    return Object.keys(fields).length + names.filter(fieldNamed).length > 1 && names.length > 0;
  },
  hasFields: true,
  read: ednEntries,
};
