import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test, vi } from "vitest";
import { coverageOf } from "../../simulator/code/loaded-code.ts";
import { KIND } from "../../simulator/code/table.ts";
import { cacheTable } from "../../simulator/code/table-cache.ts";
import { withCoverage } from "./covered-sites.ts";
import { HuntCoverage } from "./hunt-coverage.ts";
import { codeFacts } from "./summary.ts";
import { folderWith } from "./testing/marked-source.ts";

vi.stubEnv("HOME", folderWith());
afterAll(() => vi.unstubAllEnvs());

/** Line 2 of a.c has two sites. */
const [first, rebuilt, remote] = ["a", "b", "c"].map((letter) => ({
  digest: letter.repeat(64),
  name: "server",
  runtime: "native",
  offsets: Uint32Array.of(1, 2, 3, 4),
  kinds: new Uint8Array(4).fill(KIND.line | KIND.own),
  lines: Uint32Array.of(1, 2, 2, 1),
  files: Uint32Array.of(1, 1, 1, 2),
  functions: Uint32Array.of(3, 3, 4, 4),
  remarks: new Uint32Array(4),
  texts: ["", "a.c", "b.c", "get", "put"],
  parking: null,
}));
cacheTable(first);
cacheTable(rebuilt);
const project = folderWith({ "a.c": "a\nb\n", "b.c": "c\n" });

const run = (hunt, table, site) =>
  withCoverage(hunt.covered, async () => {
    const known = [...coverageOf(table)];
    coverageOf(table)[site] = 1;
    return { known };
  });

async function huntOnce(folder, table, site, focus?) {
  const printed = [];
  const hunt = new HuntCoverage(folder, (it) => printed.push(it));
  const { covered, known } = await run(hunt, table, site);
  hunt.add(covered);
  return { ...codeFacts(hunt.finish(project, focus)), known, printed };
}

test("merges concurrent runs and later hunts, until the program is rebuilt", async () => {
  const folder = folderWith();
  const hunt = new HuntCoverage(folder, () => {});
  for (const it of [await run(hunt, first, 0), await run(hunt, first, 2)]) hunt.add(it.covered);
  expect(codeFacts(hunt.finish(project))).toMatchObject({ covered: 2, lines: 3, notices: [] });
  expect(await huntOnce(folder, first, 3)).toMatchObject({ known: [1, 0, 1, 0], covered: 3 });
  expect(await huntOnce(folder, rebuilt, 0)).toMatchObject({ known: [0, 0, 0, 0], covered: 1 });
  expect(readFileSync(join(folder, "store-coverage.json"), "utf8")).not.toContain(first.digest);
  expect(coverageOf(first)).toBeNull();
});

test("a focus narrows the report, and one that matches nothing gets a notice", async () => {
  expect(await huntOnce(folderWith(), first, 0, "b.c")).toMatchObject({ covered: 0, lines: 1 });
  const { lcov, notices } = await huntOnce(folderWith(), first, 0, "typo");
  expect([lcov, ...notices]).toEqual([null, expect.stringContaining("--focus typo")]);
});

test("a corrupt store and a table that only a worker has are reported", async () => {
  const folder = folderWith();
  writeFileSync(join(folder, "store-coverage.json"), "{");
  const { notices, printed } = await huntOnce(folder, remote, 0);
  expect(printed).toEqual([expect.stringContaining("corrupt")]);
  expect(notices).toEqual([expect.stringContaining("omits server")]);
});
