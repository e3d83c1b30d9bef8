import type { Format } from "../reading/format.ts";
import { fieldNamed } from "../reading/records/field-names.ts";
import { ednEntries } from "./edn/edn-entries.ts";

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
  recognises(beginning, { fields = {} }) {
    const text = beginning.replace(/^(?:\s|;.*\n?)+/, "");
    if (/^(?:#[\w.]+\s*)?[[({]/.test(text) && /:(?:process|type|f)\s/.test(text)) return true;
    const names = /^[[(]?\s*(?:#[\w.]+\s*)?\{\s*(:[^}]*)/.exec(text)?.[1]?.match(/:[\w-]+/g) ?? [];
    return Object.keys(fields).length + names.filter(fieldNamed).length > 1 && names.length > 0;
  },
  hasFields: true,
  read: ednEntries,
};
