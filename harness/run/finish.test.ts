import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { describe, expect, test } from "vitest";
import { exitCodeOf } from "../cli/exit-code.ts";
import { parseRunFlags } from "../cli/run-flags.ts";
import { History } from "../core/history/history.ts";
import { staleRead } from "../report/testing/stale-read.ts";
import { finish } from "./finish.ts";
import { createRunFolder, openRunFolder, readPlan, runPath } from "./folder/run-folder.ts";
import { ALL_CAPABILITIES } from "./plan/plan.ts";
import { RUN_DEFAULTS } from "./plan/run-defaults.ts";
import { builtInCase, builtInPlan, simulateBuiltIn } from "./testing/built-in.ts";

const flags = parseRunFlags({ ...RUN_DEFAULTS, json: false, system: "raft-kv" });
const plan = builtInPlan(flags, 7, new Date("2026-11-20T10:00:00Z"), ALL_CAPABILITIES);

test("tutorial: the verdict and reports are written to the run folder", async () => {
  const folder = createRunFolder(mkdtempSync(`${tmpdir()}/faultline-finish-`), plan);
  const { verdict } = await finish(folder, builtInCase(plan), new History([]));
  expect(JSON.parse(readFileSync(folder.file("verdict.json"), "utf8"))).toEqual(
    JSON.parse(JSON.stringify(verdict)),
  );
  expect(readFileSync(folder.file("report.html"), "utf8")).toContain("UNKNOWN");
  expect(readFileSync(folder.file("junit.xml"), "utf8")).toContain("<testsuite");
});

test("recorded messages stay in the report when the run is checked again", async () => {
  const folder = createRunFolder(mkdtempSync(`${tmpdir()}/faultline-finish-`), plan);
  const reportAfter = async (recorded) => {
    await finish(folder, builtInCase(plan), new History([]), recorded);
    // The rest of the report includes checker timings, which vary.
    return /<section id="messages".*?<\/section>/s.exec(
      readFileSync(folder.file("report.html"), "utf8"),
    )[0];
  };
  const first = await reportAfter({ problems: [], messages: staleRead() });
  expect(first).toContain("append_entries_ok");
  expect(await reportAfter(null)).toBe(first);
  writeFileSync(folder.file("messages.json.gz"), "no more");
  await expect(reportAfter(null)).rejects.toThrow(/messages\.json\.gz/);
});

test("files that cannot be written are reported as problems, with exit code 255", async () => {
  const folder = createRunFolder(mkdtempSync(`${tmpdir()}/faultline-finish-`), plan);
  rmSync(folder.path, { recursive: true });
  const problems = ["12 bytes of history.jsonl"];
  const { verdict } = await finish(folder, builtInCase(plan), new History([]), { problems });
  expect(verdict.problems).toEqual([
    "12 bytes of history.jsonl",
    expect.stringMatching(/Cannot write .*report\.html/),
    expect.stringMatching(/Cannot write .*junit\.xml/),
    expect.stringMatching(/Cannot write .*verdict\.json/),
  ]);
  expect(exitCodeOf(verdict)).toBe(255);
});

describe("a valid run", () => {
  const valid = parseRunFlags({
    ...RUN_DEFAULTS,
    json: false,
    system: "raft-kv",
    on: "sim",
    nemesis: "none",
    timeLimit: 2,
  });
  const calm = builtInPlan(valid, 7, new Date("2026-11-20T10:00:00Z"), ALL_CAPABILITIES);

  test("is UNKNOWN if its files are incomplete, and VALID when checked again later", async () => {
    const { history } = await simulateBuiltIn(calm);
    const folder = createRunFolder(mkdtempSync(`${tmpdir()}/faultline-finish-`), calm);
    const first = await finish(folder, builtInCase(calm), history, {
      problems: ["the disk is full"],
    });
    expect(first.verdict.valid).toBe("unknown");
    expect(first.verdict.reason).toMatch(
      /The run folder is incomplete: the disk is full\. No violation/,
    );
    expect(readFileSync(folder.file("report.html"), "utf8")).toContain("UNKNOWN");
    expect((await finish(folder, builtInCase(calm), history)).verdict.valid).toBe(true);
  });
});

test("a run of several workloads moves to the folder of the one that failed", async () => {
  const out = realpathSync(mkdtempSync(`${tmpdir()}/faultline-finish-`));
  const group = { fromMs: 0, untilMs: 1, concurrency: 1, rate: 1, keyCount: 1, firstKey: 0 };
  const groups = ["list-append", "register"].map((workload) => ({ ...group, workload }));
  const mixed = { ...plan, driver: "local", workload: "list-append", concurrency: 2, groups };
  mixed.reproduce = `replay ${runPath(out, mixed)}`;
  const read = { process: 1, f: "read", key: 0 };
  const history = new History([
    { ...read, index: 0, time: 0, type: "invoke", value: null },
    { ...read, index: 1, time: 1, type: "ok", value: 7 },
  ]);
  const folder = createRunFolder(out, mixed);
  const { runFolder, verdict } = await finish(folder, builtInCase(mixed), history, {
    problems: [],
  });
  const path = `${out}/raft-kv-register/20261120T100000.000Z-seed7`;
  expect([realpathSync(runFolder), realpathSync(`${out}/latest`)]).toEqual([path, path]);
  expect(verdict).toMatchObject({
    workload: "register",
    reproduce: `replay ${path}`,
    problems: [],
  });
  expect(runPath(out, readPlan(openRunFolder(path)))).toBe(path);
});
