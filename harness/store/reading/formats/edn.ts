import { ednEntries } from "../edn/edn-entries.ts";
import type { Format } from "../format.ts";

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
    if (/^(?:#[\w.]+\s*)?[[({]/.test(text) && /:(?:process|type|f)\s/.test(text)) return true;
    return /^[[(]?\s*(?:#[\w.]+\s*)?\{\s*:\w/.test(text);
  },
  hasFields: true,
  read: ednEntries,
};
