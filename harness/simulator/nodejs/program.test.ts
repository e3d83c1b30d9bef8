import { utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runInFolder, runPrograms, writeProject } from "./testing/run-programs.ts";

test("runs TypeScript with top-level await, import.meta and every kind of import", async () => {
  const { lines, endings } = await runPrograms({
    files: {
      "main.ts": `#!/usr/bin/env node
        import { createRequire } from "node:module";
        import { basename } from "node:path";
        import { pathToFileURL } from "node:url";
        import { name } from "./lib/named.js";
        import legacy from "./legacy.cjs";
        import data from "./data.json";
        enum Color { Red = "red" }
        export const color: Color = await Promise.resolve(Color.Red);
        console.log(color, name, legacy.name, data.size, import.meta.url === pathToFileURL(process.argv[1]).href);
        console.log((await import("./lib/named.ts")).name, createRequire(import.meta.url)("./legacy.cjs") === legacy);
        console.log(await import("no-such-package").catch((error) => error.code), basename(import.meta.filename));`,
      "lib/named.ts":
        'await null; export const name: string = import.meta.url.split("/").slice(-2).join("/");',
      "legacy.cjs": 'exports.name = require("path").basename(__filename);',
      "data.json": '{ "size": 3 }',
    },
  });
  expect(lines).toEqual([
    "red lib/named.ts legacy.cjs 3 true",
    "lib/named.ts true",
    "ERR_MODULE_NOT_FOUND main.ts",
  ]);
  expect(endings).toEqual(["exited with status 0"]);
});

test("runs CommonJS with computed paths, cycles and imports of ES modules", async () => {
  const { lines } = await runPrograms({
    files: {
      "main.js": `
        exports.early = 1;
        const process = require("node:process");
        console.log(require.main === module, require(["./", "cycle"].join("")), require("./typed").value, process.env.NODE);
        import("./modern.mjs").then((modern) => console.log(modern.default));`,
      "cycle.js": 'module.exports = require("./main.js").early;',
      "typed.ts": "export const value: number = 2;",
      "modern.mjs": 'export default "modern";',
    },
  });
  expect(lines).toEqual(["true 1 2 n1", "modern"]);
});

test("every way to load a built-in module gives the simulated one", async () => {
  const { lines } = await runPrograms(`
    import fs from "node:fs";
    import { createRequire } from "node:module";
    console.log(createRequire(import.meta.url)("fs") === fs, process.getBuiltinModule("node:fs") === fs);`);
  expect(lines).toEqual(["true true"]);
});

test.each([
  ["a timer", "setTimeout(() => fail(), 5);"],
  ["a tick", "process.nextTick(() => fail());"],
  ["a microtask", "queueMicrotask(() => fail());"],
  ["a promise", "Promise.resolve().then(() => fail());"],
  ["the top level", "await null; fail();"],
])("an exception in %s crashes the node, with the lines of the source", async (_, statement) => {
  const { incidents } = await runPrograms({
    files: {
      "main.ts": `import { fail } from "./fail.ts";\ntype Unused = string;\n${statement}\nsetInterval(() => {}, 1e4);`,
      "fail.ts":
        'interface Unused {}\n\nexport function fail(): never {\n  throw new Error("planted");\n}',
    },
  });
  expect(incidents).toHaveLength(1);
  expect(incidents[0]).toMatch(
    /^n1 exited with status 1 [\s\S]*planted\n.*fail\.ts:4:9\)\n.*main\.ts:3:/,
  );
  expect(incidents[0]).not.toMatch(/harness|compiled/);
});

test("a node's own listeners handle its uncaught errors", async () => {
  const { lines } = await runPrograms(`
    process.on("uncaughtException", (error) => console.log("exception", error));
    process.on("unhandledRejection", (error) => console.log("rejection", error));
    process.nextTick(() => { throw 1; });
    process.nextTick(() => console.log("next tick"));
    setTimeout(() => Promise.reject(2), 1);`);
  expect(lines).toEqual(["exception 1", "next tick", "rejection 2"]);
});

test("timers keep the order that Node.js guarantees, and the seed varies the order between nodes", async () => {
  const files = {
    "main.mjs": `
      await new Promise((resolve) => setTimeout(resolve, 100 - (Date.now() % 100)));
      for (const [name, ms] of [["c", 2], ["a", 1], ["b", 1]]) setTimeout(() => console.log(name), ms);
      clearTimeout(Number(setTimeout(() => console.log("cleared"), 1)));`,
  };
  const orders = new Set<string>();
  for (let seed = 1; seed <= 6; seed++) {
    const { lines } = await runPrograms({ files, seed, nodeCount: 2 });
    expect(lines.filter((line) => line.startsWith("n1"))).toEqual(["n1 a", "n1 b", "n1 c"]);
    orders.add(lines.join());
  }
  expect(orders.size).toBeGreaterThan(1);
});

test("names the line of a syntax error or a missing import", async () => {
  await expect(runPrograms("\nconst = 1;")).rejects.toThrow(/main\.mjs:2:7: Unexpected token/);
  await expect(runPrograms('\n\nimport "absent";')).rejects.toThrow(
    /main\.mjs:3:8: Could not resolve "absent"/,
  );
});

test("compiles a file again after it was edited", async () => {
  const files = { "main.mjs": 'import "./other.mjs";', "other.mjs": 'console.log("before");' };
  const folder = writeProject(files);
  expect((await runInFolder(folder, { files })).lines).toEqual(["before"]);
  writeFileSync(join(folder, "other.mjs"), 'console.log("after");');
  utimesSync(join(folder, "other.mjs"), 1, 1);
  expect((await runInFolder(folder, { files })).lines).toEqual(["after"]);
});

test("the output that is quoted after an exit has no colors", async () => {
  const { incidents } = await runPrograms(
    String.raw`console.log("\x1b[31mfatal\x1b[39m"); setTimeout(() => process.exit(1), 100);`,
  );
  expect(incidents).toEqual([expect.stringMatching(/Its last output:\n {2}fatal$/)]);
});
