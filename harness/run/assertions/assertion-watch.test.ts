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
async function check(text, { faults = [], kind = "start", files = {} } = {}) {
  const path = folderWith({ [`nodes/n1/assertions/${kind}-1/sdk.jsonl`]: text, ...files });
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
    doubts: [{ reason: expect.stringContaining("line 2") }],
    notTested: [
      { message: expect.stringMatching(/sdk.jsonl line 2.*"hit"/) },
      { message: expect.stringMatching(/line 3/) },
    ],
  });
});

const withValue = (value) =>
  sdkLine('"NaN" is rare', { details: { x: "?" } }).replace('"?"', value);

test.each(["NaN", "-Infinity", "[-nan, inf]"])(
  "a failure with %s in its details is found",
  async (value) => {
    expect((await check(withValue(value))).findings).toMatchObject([{ anomaly: '"NaN" is rare' }]);
  },
);

test.each([
  ["a missing field", `${sdkLine("x", { must_hit: undefined })}\n`, "unknown"],
  ["broken details", `${withValue("<object>")}\n`, "unknown"],
  [
    "huge details",
    `${withValue(`[${'"a",'.repeat(500_000)}0]`)}\n`,
    expect.toBeOneOf([false, "unknown"]),
  ],
  ["a torn end", withValue("1").slice(0, -5), "unknown"],
  ["another line after it", `${sdkLine("x")}${sdkLine("y", { condition: true })}\n`, false],
])("a failure with %s is not valid", async (_, text, valid) => {
  expect((await check(text)).valid).toEqual(valid);
});

test("plain files among the folders are skipped", async () => {
  const files = { "nodes/shared.log": "", "nodes/n1/assertions/.DS_Store": "" };
  expect(await check("", { files })).toEqual({ valid: true });
});

test("a silent node with libvoidstar makes the run unknown", async () => {
  const files = { "nodes/n1/assertions/has-libvoidstar": "" };
  expect((await check("", { files })).valid).toBe("unknown");
  expect((await check(sdkLine("x", { condition: true }), { files })).valid).toBe(true);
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
  [[full], true],
  [[{ ...full, nodes: ["n2"] }], false],
  [[{ ...full, fault: "partition" }], false],
  [[full, { ...full, phase: "stop", outcome: "healed" }], false],
])("only an active disk fault of the node explains an I/O error: %#", async (faults, valid) => {
  expect((await check(sdkLine("x", { details: { code: "ENOSPC" } }), { faults })).valid).toBe(
    valid,
  );
});

test.each([
  ["no commit after fsync fails", {}, false],
  ["no data is lost after ENOSPC or an I/O error", {}, false],
  ["readers cannot read drafts", { index: 5, eio: false }, false],
  ["log is broken", { err: "write /log: no space left on device" }, true],
  ["log is broken", { err: { Op: "write", Err: 28 } }, true],
  ["sync /log: input/output error", {}, true],
])("only a quoted error is excused: %s %j", async (message, details, valid) => {
  expect((await check(sdkLine(message, { details }), { faults: [full] })).valid).toBe(valid);
});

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
