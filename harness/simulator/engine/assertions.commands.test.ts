import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { defineSystem, hunt, run } from "../../api/index.ts";
import { sdkLine } from "../../run/template/testing/project.ts";

const folder = realpathSync(mkdtempSync(join(tmpdir(), "faultline-assert-")));
afterAll(() => rmSync(folder, { recursive: true }));

const PROGRAM = `import { createServer } from "node:http";
import { always, buggify, sometimes } from "faultline/assert";
let count = 0;
const sites = Array.from({ length: 40 }, (_, site) => Array.from({ length: 100 }, () => buggify("site " + site)));
console.log(JSON.stringify(sites.map((calls) => calls.filter(Boolean).length)));
createServer((_, response) => {
  always(++count <= Number(process.env.LIMIT), "the count is small", { count });
  sometimes(count > 1, "a second request");
  sometimes(count < 0, "a negative count");
  if (count < 0) sometimes(true, "an unreachable line");
  response.end();
}).listen(3000);`;
writeFileSync(join(folder, "server.mjs"), PROGRAM);

function options(limit, file = "server.mjs") {
  const system = defineSystem({
    name: "counter",
    command: ["node", join(folder, file)],
    count: 1,
    port: 3000,
    env: () => ({ LIMIT: `${limit}` }),
    client: class {
      constructor(node) {
        this.url = node.url;
      }
      async read() {
        await (await fetch(this.url)).text();
        throw new Error("the value is not part of this test");
      }
      write() {
        return this.read();
      }
    },
  });
  return { system, workload: "sessions", nemesis: "none", out: join(folder, "results") };
}

// A configuration can load a second copy of Faultline, which must not take the calls of this one.
await import("./assertions.ts");
await import(`${new URL("assertions.ts", import.meta.url)}?copy.ts`);

const runOnce = (seed) => run({ ...options(2), on: "sim", seed, timeLimit: 2 });

test("a failed always makes the run invalid, with the node, the line and the details", async () => {
  const { valid, verdict } = await runOnce(1);
  expect(valid).toBe(false);
  expect(verdict.checkers.invariants.findings).toMatchObject([
    {
      anomaly: "the count is small",
      message: expect.stringMatching(/ on n1 at .*server\.mjs:7:3 with \{ count: 3 \}$/),
    },
  ]);
});

test("a hunt lists each sometimes that never held, even on a line that never ran", async () => {
  const { neverHeld, summary } = await hunt({ ...options(1e9), seeds: 1, runTime: 1 });
  expect(neverHeld).toEqual(["a negative count", "an unreachable line"]);
  expect(summary).toContain("an unreachable line");
});

test("buggify follows the seed, and enables only some sites in a run", async () => {
  const firings = async (seed) => {
    const log = join((await runOnce(seed)).folder, "nodes/n1/stderr.log");
    return JSON.parse(readFileSync(log, "utf8"));
  };
  const [first, again, other] = [await firings(1), await firings(1), await firings(2)];
  expect(again).toEqual(first);
  expect(other).not.toEqual(first);
  expect(first).toContain(0);
  expect(Math.max(...first)).toSatisfy((most) => most > 10 && most < 60);
});

test("a hunt reads SDK lines too", async () => {
  const program = `let count = 0;
    const write = (line) => require("fs").appendFileSync(process.env.ANTITHESIS_OUTPUT_DIR + "/sdk.jsonl", line + "\\n");
    write('${sdkLine("never", { assert_type: "sometimes" })}');
    require("http").createServer((_, response) => {
      if (++count > process.env.LIMIT) write('${sdkLine("it holds")}');
      response.end();
    }).listen(3000);`;
  writeFileSync(join(folder, "sdk.cjs"), program);
  const found = await hunt({ ...options(2, "sdk.cjs"), shrink: false, seeds: 1, runTime: 1 });
  expect(found.neverHeld).toEqual(["never"]);
  expect(found.summary).toContain('"it holds" failed on n1 at main.go:7');
});
