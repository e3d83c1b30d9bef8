import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { runPrograms } from "../testing/run-programs.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-addon-"));
const [file, data] = [join(folder, "own.node"), join(folder, "data")];
beforeAll(() => {
  const source = join(import.meta.dirname, "../fixtures/addon.c");
  execFileSync("cc", ["-shared", "-fPIC", "-pthread", "-o", file, source]);
});
afterAll(() => rmSync(folder, { recursive: true }));

const run = (code: string) =>
  runPrograms({
    files: {
      "main.cjs": `const addon = require("${file}"), fs = require("fs"); setInterval(() => {}, 1e4); ${code}`,
    },
  });

test("the results of background work, their order and their times repeat", async () => {
  const code = `for (const name of ["random", "randomOnThread", "random"])
    addon[name]().then((value) => console.log(value, name, performance.now()));`;
  const { lines } = await run(code);
  expect(new Set(lines.map((it) => it.split(" ")[0])).size).toBe(3);
  expect((await run(code)).lines).toEqual(lines);
});

test("an addon may read its own files, and works as usual after the run", async () => {
  expect((await run(`addon.read("${file}").then(console.log)`)).lines).toEqual(["1"]);
  await createRequire(import.meta.url)(file).write(`${data}.later`);
  expect(existsSync(`${data}.later`)).toBe(true);
});

test.each([
  ["uses the real network", "addon.connect()"],
  ["writes the node's files", `addon.write("${data}")`],
  [
    "reads the node's files",
    `fs.mkdirSync("${folder}", { recursive: true }); fs.writeFileSync("${data}", ""); addon.read("${data}")`,
  ],
])("names an addon that %s", async (why, code) => {
  await expect(run(code)).rejects.toThrow(new RegExp(`^n1 used .*own\\.node.* it ${why}`));
  expect(existsSync(data)).toBe(false);
});
