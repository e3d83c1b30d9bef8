import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { invariants } from "../../checkers/health/invariants.ts";
import { Journal } from "../runner/journal.ts";
import { folderWith, sdkLine } from "../template/testing/project.ts";
import { AssertionWatch } from "./assertion-watch.ts";
import { SdkFile } from "./sdk-file.ts";
import { SdkLines } from "./sdk-lines.ts";

/** Checks what n1 wrote, ten seconds after these fault records. */
async function check(text, { faults = [], kind = "start" } = {}) {
  const path = folderWith({ [`nodes/n1/assertions/${kind}-1/sdk.jsonl`]: text });
  const clock = { now: () => 10e9, schedule: () => () => {} };
  const journal = new Journal(clock, () => {});
  for (const value of faults)
    journal.record({ process: "nemesis", type: "info", f: value.phase, value }, 0);
  const watch = new AssertionWatch(clock, { path, nodesPath: join(path, "nodes") });
  watch.begin((note) => journal.note(note));
  watch.stop();
  watch.close();
  return invariants().check(journal.history());
}

test.each([
  ["always", true, true, false, false, 0],
  ["always", true, true, true, true, 0],
  ["always", true, false, false, true, 1],
  ["always", false, false, false, true, 0],
  ["always", false, true, false, false, 0],
  ["sometimes", true, true, false, true, 1],
  ["sometimes", true, true, true, true, 0],
  ["sometimes", true, false, true, true, 1],
  ["reachability", true, true, true, true, 0],
  ["reachability", false, true, true, false, 0],
  ["reachability", false, false, false, true, 0],
])(
  "%s, must_hit %s, hit %s, condition %s",
  async (assert_type, must_hit, hit, condition, valid, gaps) => {
    const result = await check(sdkLine("x", { assert_type, must_hit, hit, condition }));
    expect([result.valid, result.notTested?.length ?? 0]).toEqual([valid, gaps]);
  },
);

test("malformed lines give one warning and hide no failure, and a torn line gives none", async () => {
  const torn = sdkLine("torn").slice(0, 40);
  expect(await check(torn)).toEqual({ valid: true });
  expect(
    await check(`{"event":1}\n${sdkLine("x", { hit: 1 })}\nnull\noops\n${torn}${sdkLine("y")}\n`),
  ).toMatchObject({
    findings: [{ anomaly: "y" }],
    notTested: [{ message: expect.stringMatching(/sdk.jsonl line 2.*"hit"/) }],
  });
});

test("a failure after a flood of assertions is found", async () => {
  const flood = Array.from({ length: 10_001 }, (_, n) => sdkLine(`${n}`, { condition: true }));
  expect(await check([...flood, sdkLine("y")].join("\n"))).toMatchObject({
    valid: false,
    notTested: [{ kind: "assertion" }],
  });
});

test("the Go SDK's remark about cgo is no failure", async () => {
  expect(await check(sdkLine("Go application under test compiled with CGO enabled"))).toEqual({
    valid: true,
  });
});

test("a failure from before the run makes it unknown", async () => {
  expect((await check(sdkLine("x"), { kind: "earlier" })).valid).toBe("unknown");
});

const full = {
  fault: "disk-full",
  phase: "start",
  outcome: "installed",
  nodes: ["n1"],
  description: "",
  target: "one",
};
test.each([
  ["log write error", [full], true],
  ["a write is never lost", [full], false],
  ["log write error", [{ ...full, nodes: ["n2"] }], false],
  ["log write error", [{ ...full, fault: "partition" }], false],
  ["log write error", [full, { ...full, phase: "stop", outcome: "healed" }], false],
])(
  "only an active disk fault of the node explains an I/O error: %#",
  async (message, faults, valid) => {
    expect((await check(sdkLine(message), { faults })).valid).toBe(valid);
  },
);

test("a file that was rewritten with the same size is read again", () => {
  const seen = [];
  const file = new SdkFile(
    join(folderWith({}), "out"),
    new SdkLines({ onAssertion: (it) => seen.push(it.message) }),
  );
  for (const message of ["a", "a", "b"]) {
    writeFileSync(file.path, `${sdkLine(message)}\n`);
    file.read();
  }
  expect(seen).toEqual(["a", "b"]);
});
