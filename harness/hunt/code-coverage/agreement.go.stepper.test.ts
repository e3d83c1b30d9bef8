import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { RunCode } from "../../simulator/code/code.ts";
import { runAlone } from "../../simulator/stepper/probe.ts";
import { withCoverage } from "./covered-sites.ts";
import { HuntCoverage } from "./hunt-coverage.ts";
import { folderWith } from "./testing/marked-source.ts";

/** The lines that may differ, as docs/coverage.md states. */
const MAY_DIFFER = /^\S|^\s*(\}|case |default:|else$|$)/;

/** Builds a fixture as `program`, and simulates it. `reference` is the output of the script. */
async function measure(name, script) {
  const source = readFileSync(new URL(`fixtures/${name}`, import.meta.url), "utf8");
  const project = folderWith({ [name]: source, "go.mod": "module example.com/branches\n" });
  const reference = `${execFileSync("sh", ["-ec", script], { cwd: project, stdio: "pipe" })}`;
  const hunt = new HuntCoverage(folderWith(), () => {});
  const command = { command: [join(project, "program")], env: {}, project };
  const run = async () => runAlone(command, 1, {}, undefined, undefined, new RunCode({}));
  hunt.add((await withCoverage(hunt.covered, run)).covered);
  const { files, gaps, lcov } = hunt.finish(project);
  expect(files).toMatchObject([{ builtMs: expect.any(Number), source: { isNewer: false } }]);
  const comparable = (counts) =>
    Object.fromEntries(
      counts
        .filter(([line]) => !MAY_DIFFER.test(source.split("\n")[line - 1]))
        .map(([line, count]) => [line, count > 0]),
    );
  const counts = [...readFileSync(lcov, "utf8").matchAll(/DA:(\d+),(\d)/g)];
  const lines = comparable(counts.map((it) => it.slice(1)));
  return { comparable, lines, reference, gaps: gaps.map((it) => it.text).sort() };
}

test("covered lines agree with gcov", async () => {
  const { comparable, gaps, lines, reference } = await measure(
    "branches.c",
    `gcc -g -o program branches.c
     gcc --coverage -o branches branches.c; ./branches >&2; gcov --json-format --stdout branches.c`,
  );
  const counts = JSON.parse(reference).files[0].lines.map((it) => [it.line_number, it.count]);
  expect(lines).toEqual(comparable(counts));
  expect(gaps).toEqual(["case 3:", "if (total < 0)", "if (value > 100) {"]);
});

test.each([
  ["without optimization", "-gcflags='-N -l'", []],
  ["except for an inlined call and its return", "", [14, 30]],
])("covered lines agree with go build -cover, %s", async (_, flags, mayDiffer) => {
  const { comparable, gaps, lines, reference } = await measure(
    "branches.go",
    `go build ${flags} -o program
     go build -cover; GOCOVERDIR=. ./branches; go tool covdata textfmt -i . -o blocks; cat blocks`,
  );
  const counts = [...reference.matchAll(/:(\d+)\.\d+,(\d+)\.\d+ \d+ (\d+)/g)]
    .map((it) => it.slice(1).map(Number))
    .flatMap(([from, to, count]) =>
      Array.from({ length: to - from + 1 }, (_, at) => [from + at, count]),
    );
  // A line of two blocks has run if one of them has.
  const expected = comparable(counts.sort((a, b) => a[1] - b[1]));
  for (const line of mayDiffer) expected[line] = lines[line];
  expect(lines).toEqual(expected);
  expect(gaps).toEqual(["case 3:", "if value > 100 {"]);
});
