import fc from "fast-check";
import { expect, test } from "vitest";
import { EdnScanner } from "../formats/edn/edn-scanner.ts";
import { edn } from "../formats/edn.ts";
import { jsonl } from "../formats/jsonl.ts";
import { JsonScanner } from "./json-scanner.ts";

const numbers = fc.oneof(
  { weight: 9, arbitrary: fc.constantFrom("0", "7", "12345") },
  fc.constantFrom("-3", "007", "1.5", "1e3", "123456789012345678"),
);

/** Generated values, members and operations, in typical member orders. */
function operationTexts({ atoms, blanks, list, member, names }) {
  const values = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 3, depthSize: "small" },
      atoms,
      fc.array(tie("value"), { maxLength: 3 }).map(list),
    ),
  })).value;
  const members = {
    index: numbers,
    time: numbers,
    process: fc.oneof({ weight: 4, arbitrary: numbers }, fc.constantFrom(...names.processes)),
    type: fc.constantFrom(...names.types),
    f: fc.constantFrom(...names.functions),
    key: values,
    value: values,
    node: atoms,
    error: values,
    observed: values,
    other: values,
  };
  const one = fc
    .constantFrom(...Object.keys(members))
    .chain((name) => fc.tuple(fc.constant(name), members[name], blanks));
  const must = ["process", "type", "f"].map((name) =>
    fc.tuple(fc.constant(name), members[name], blanks),
  );
  return fc
    .tuple(fc.tuple(...must), fc.uniqueArray(one, { selector: ([name]) => name, maxLength: 6 }))
    .map(([first, more]) => [
      ...first,
      ...more.filter(([name]) => !["process", "type", "f"].includes(name)),
    ])
    .map((all) => member(all));
}

const JSON_TEXTS = operationTexts({
  atoms: fc.oneof(
    numbers,
    fc.constantFrom("null", "true", '"a"', '":a"', '"quo\\"te"', '"a long text indeed"'),
  ),
  blanks: fc.constantFrom("", " "),
  list: (parts) => `[${parts.join(",")}]`,
  member: (all) => `{${all.map(([name, text, blank]) => `"${name}":${blank}${text}`).join(", ")}}`,
  names: {
    processes: ['"nemesis"', '"client 1"'],
    types: ['"invoke"', '"ok"', '"fail"', '"okay"'],
    functions: ['"write"', '""', "7"],
  },
});

const EDN_TEXTS = operationTexts({
  atoms: fc.oneof(
    numbers,
    fc.constantFrom(
      "nil",
      "nilpotent",
      "true",
      '"a"',
      '":a"',
      ":a",
      ":a/b",
      ":r",
      ":append",
      "5N",
      "#{1 2}",
      "{:a 1}",
    ),
  ),
  blanks: fc.constantFrom(" ", " ", " ", " ", " ", " ", "  "),
  list: (parts) => `[${parts.join(" ")}]`,
  member: (all) => `{${all.map(([name, text, blank]) => `:${name}${blank}${text}`).join(", ")}}`,
  names: {
    processes: [":nemesis", '"nemesis"', ":client"],
    types: [":invoke", ":ok", ":fail", '"ok"', ":okay"],
    functions: [":write", '"write"', ":a/b", "7"],
  },
});

const readWhole = (format, text) => {
  const entries = [];
  const sink = { file: "some.file", entry: (entry) => entries.push(entry), skip() {} };
  format.read(sink, {}).take(`${text}\n`);
  return entries[0];
};

test.each([
  ["JSON", new JsonScanner(), JSON_TEXTS, jsonl],
  ["EDN", new EdnScanner(), EDN_TEXTS, edn],
])("%s: the scanner agrees with the full parser", (_, scanner, texts, format) => {
  let scannedCount = 0;
  fc.assert(
    fc.property(texts, (text) => {
      const scanned = scanner.entry(text, 0, 1);
      if (scanned === null || scanner.at < text.length) return;
      scannedCount++;
      // The first record of a file never goes through the scanner.
      const whole = readWhole(format, text);
      expect({ ...scanned, value: scanned.value ?? null }).toEqual({
        ...whole,
        value: whole.value ?? null,
      });
    }),
    { numRuns: 3_000 },
  );
  expect(scannedCount).toBeGreaterThan(150);
});
