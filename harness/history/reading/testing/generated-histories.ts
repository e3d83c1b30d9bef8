import fc from "fast-check";
import type { Op } from "../../../core/history/op.ts";
import { exactNumber, mapOf, setOf, textBesideKeywords } from "../../../core/values/exact.ts";
import type { Json } from "../../../core/values/json.ts";

/** Integers of all sizes, including neighbors that round to the same double. */
const numbers = fc
  .oneof(
    fc.bigInt({ min: -20n, max: 20n }),
    fc.bigInt({ min: 1_700_000_000_000_000_000n, max: 1_700_000_000_000_000_009n }),
    fc.bigInt({ min: -(2n ** 80n), max: 2n ** 80n }),
  )
  .map((number) => exactNumber(String(number)));

const texts = fc.oneof(fc.string(), fc.constantFrom("a", ":a", "1", "nil", 'quo"te', "two\nlines"));

/** Values that JSON lines can hold. */
export const plainValues = fc.letrec<{ value: Json }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 2, depthSize: "small" },
    numbers,
    texts,
    fc.constantFrom(null, true, false),
    fc.array(tie("value"), { maxLength: 3 }),
  ),
})).value;

/** Values that EDN can hold: sets, maps with any keys, keywords and strings. */
export const ednValues = fc.letrec<{ value: Json }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 2, depthSize: "small" },
    numbers,
    texts.map(textBesideKeywords),
    fc.constantFrom(null, true, ":a", ":b/c"),
    fc.array(tie("value"), { maxLength: 3 }),
    fc.array(tie("value"), { maxLength: 3 }).map(setOf),
    fc.array(fc.tuple(tie("value"), tie("value")), { maxLength: 2 }).map(mapOf),
  ),
})).value;

/** Sequential writes of the values, cycling through the keys and three processes. */
export function historyOf(values: readonly Json[], keys: readonly Json[]): readonly Op[] {
  return values.flatMap((value, at): readonly Op[] => {
    const [index, key] = [2 * at, keys[at % keys.length] ?? null];
    const line = { process: at % 3, f: "write", key, value };
    return [
      { index, time: 10 * index, ...line, type: "invoke" },
      { index: index + 1, time: 10 * index + 10, ...line, type: "ok" },
    ];
  });
}
