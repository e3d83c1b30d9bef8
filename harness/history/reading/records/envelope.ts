import { UsageError } from "../../../core/errors.ts";
import { shellWord } from "../../../core/text/shell-word.ts";
import { wordOf } from "../../../core/values/exact.ts";
import { isJsonObject, type Json, type JsonObject } from "../../../core/values/json.ts";
import type { EntrySink } from "../format.ts";
import type { Field } from "./field-names.ts";
import type { Layouts } from "./layout.ts";

type Member = readonly [name: string, value: Json];

/**
 * The records of a file such as `{"seed": 4, "ops": [...]}`. Null if the object is a record itself.
 * @throws UsageError if it has several lists of operations.
 */
export function recordsInEnvelope(
  object: JsonObject,
  layouts: Layouts,
  sink: EntrySink,
  line: number,
): readonly JsonObject[] | null {
  const has = (record: JsonObject, ...fields: readonly Field[]) =>
    Object.keys(record).some((name) => fields.some((it) => layouts.means(name, it)));
  // The steps of a transaction have neither a client nor a time.
  const isRecord = (it: JsonObject) =>
    has(it, "f", "type", "input", "value", "key") && has(it, "process", "start");
  const isList = (value: Json): value is readonly JsonObject[] =>
    Array.isArray(value) && value.every(isJsonObject) && value.some(isRecord);
  const holdsList = (value: Json): boolean =>
    isList(value) || (isJsonObject(value) && Object.values(value).some(holdsList));
  if (
    has(object, "value", "input") ||
    (has(object, "process") && has(object, "f", "type")) ||
    !holdsList(object)
  )
    return null;
  const membersOf = (outer: JsonObject): readonly Member[] =>
    Object.entries(outer).flatMap(([name, value]): readonly Member[] => {
      if (layouts.ignores(name)) return [];
      return isJsonObject(value) && holdsList(value) ? membersOf(value) : [[wordOf(name), value]];
    });
  const members = membersOf(object);
  const lists = members
    .flatMap(([name, records]) => (isList(records) ? { name, records } : []))
    .sort((a, b) => b.records.length - a.records.length);
  const [name, ...others] = lists.map((it) => it.name);
  if (others.length > 0)
    throw new UsageError(
      `${sink.file}:${line}: several fields hold operations: ${name}, ${others.join(", ")}`,
      {
        hint: `If "${name}" is the whole history, add --field ignore=${shellWord(others.join())}. Otherwise join the lists.`,
      },
    );
  const why = `only the operations in "${name}" are read`;
  for (const [other] of members)
    if (other !== name) sink.skip({ what: `field "${other}"`, why, mayHide: false }, line);
  return lists[0]?.records ?? null;
}
