import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { CodeTable } from "./table.ts";
import { cachedDigest, cachedTable, cacheTable, readEntry } from "./table-cache.ts";

const column = Uint32Array.of(1);
const table: CodeTable = {
  digest: "cache-test",
  name: "server",
  runtime: "native",
  offsets: column,
  kinds: Uint8Array.of(2),
  lines: column,
  files: column,
  functions: column,
  remarks: column,
  texts: ["", "main.c"],
  parking: null,
};
let entry: string;

beforeEach(() => {
  const home = mkdtempSync(join(tmpdir(), "home-"));
  vi.stubEnv("HOME", home);
  cacheTable(table);
  const folder = join(home, ".cache/faultline/code-tables");
  entry = join(folder, ...readdirSync(folder));
});
afterEach(() => vi.unstubAllEnvs());

test("a corrupt entry is ignored, and can be replaced", () => {
  writeFileSync(entry, readFileSync(entry, "latin1").replace("main", "mail"), "latin1");
  expect(readEntry(table.digest)).toBeNull();
  cacheTable(table);
  expect(readEntry(table.digest)).toEqual(table);
});

test("a full cache evicts the least recently used entry", () => {
  const large = `${entry}-large`;
  writeFileSync(large, "");
  truncateSync(large, 2 ** 29);
  utimesSync(large, 2, 2);
  utimesSync(entry, 1, 1);
  readEntry(table.digest);
  cacheTable({ ...table, digest: "another" });
  expect([entry, large].filter(existsSync)).toEqual([entry]);
});

test("a file is hashed once for each identity", () => {
  const digests = ["a", "a", "b"].map((it, index) => cachedDigest(it, () => String(index)));
  expect(digests).toEqual(["0", "0", "2"]);
});

test("without a writable home, a table stays in memory", () => {
  vi.stubEnv("HOME", entry);
  const other = { ...table, digest: "in-memory" };
  cacheTable(other);
  expect(cachedTable(other.digest)).toBe(other);
});
