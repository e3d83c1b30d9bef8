import { basename } from "node:path";
import { expect, test } from "vitest";
import { KIND } from "../table.ts";
import {
  build,
  instructionOffsets,
  linesWithoutRemark,
  placesOf,
  tableOf,
} from "./testing/fixture-tables.ts";

test.each([
  ["g++ -g -O2", "store.cpp", "db::Store::add"],
  ["rustc -O -C debuginfo=1", "store.rs", "store::Store::add"],
])("%s: inlined locks and atomics are sync sites at the user's line", (command, file, name) => {
  const path = build(`${command} ${file} -o out`);
  const table = tableOf(path);
  const starts = instructionOffsets(path);
  expect([...table.offsets].filter((it) => !starts.has(it))).toEqual([]);
  expect(linesWithoutRemark(table, file)).toEqual([]);
  expect(new Set(placesOf(table).map((it) => basename(it.file)))).toEqual(new Set([file]));
  expect(placesOf(table, KIND.function).map((it) => it.function)).toContain(name);
  // Rust's Arc counts its references with this.
  expect(table.texts).not.toContain("before an atomic fetch_sub");
});
