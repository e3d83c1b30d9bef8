import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { afterAll, describe, expect, test } from "vitest";
import { SYSTEMS } from "../../../systems-under-test/registry.ts";
import { replayNearby } from "../../api/index.ts";
import { findSystem } from "../../system/find-system.ts";
import { planOfSaved } from "./saved-schedule.ts";
import { regressionTest } from "./write-test.ts";

const out = mkdtempSync(join(tmpdir(), "faultline-saved-test-"));
afterAll(() => rmSync(out, { recursive: true }));
const file = join(out, "bug.test.ts");
const config = fileURLToPath(new URL("fixtures/faultline.config.ts", import.meta.url));
const subject = { system: await findSystem({ config, system: "ledger" }, []) };

/** The argument that the text of a test passes to `replayNearby`. */
function optionsIn(text) {
  const source = /replayNearby\((\{.*\})\);\n {2}await/s.exec(text)[1];
  return new Function("url", `return ${source.replace("import.meta.url", "url")}`)(
    pathToFileURL(file),
  );
}

const add = (atMs, value) => ({ atMs, thread: 0, f: "add", key: 0, value });
const kill = (at, startAtMs = 190) => ({
  fault: "kill",
  startAtMs,
  stopAtMs: startAtMs + 20,
  value: { nodes: ["n1"] },
  ...(at && { at: { node: "n1", when: "before", event: at } }),
});
const LOST = "set-full/lost-write";

describe("a test of a kill between two calls", async () => {
  const operations = [
    add(0, 1),
    add(200, 2),
    { atMs: 400, thread: 0, f: "read", key: 0, value: null },
  ];
  const faults = [kill("disk: rename items.json")];
  const plan = planOfSaved(
    { named: {}, operations, faults, plan: { keyCount: 1, rate: 7 } },
    subject,
  );
  const { text } = await regressionTest(plan, LOST, subject, file);
  const replayWith = (changes) => replayNearby({ ...optionsIn(text), runs: 30, out, ...changes });

  test("states only what the failure needs, and leaves the final read to the workload", () => {
    expect(optionsIn(text)).toEqual({
      system: "ledger",
      config: pathToFileURL(config),
      workload: "set",
      violation: LOST,
      operations: operations.slice(0, 2),
      faults,
    });
  });

  test.each([
    ["the same code", ""],
    ["a delay and another write before the bug", "audit"],
  ])("fails at once with %s", async (_, edit) => {
    expect(await replayWith({ settings: { edit } })).toMatchObject({ valid: false, runs: 1 });
  });

  test("still fails if an edit removes the event that the fault waits for", async () => {
    const settings = { edit: "copy" };
    expect((await replayWith({ settings, runs: 1 })).valid).toBe("unknown");
    expect((await replayWith({ settings })).valid).toBe(false);
  });

  test.each(["", "copy"])("passes after the fix, with the edit '%s'", async (edit) => {
    expect(await replayWith({ settings: { edit, fix: "yes" }, runs: 20 })).toMatchObject({
      valid: true,
      runs: 20,
    });
  });

  test("ignores other violations", async () => {
    expect((await replayWith({ violation: "nodes/crash", runs: 4 })).valid).toBe(true);
  });

  test.each([
    [{ faults: [{ ...kill(), value: { nodes: ["api1"] } }] }, "The nodes are n1"],
    [{ faults: [{ ...kill(), fault: "kil" }] }, "schedule.faults.0.fault"],
    [{ plan: { latenzy: 1 } }, "latenzy"],
    [{ runs: 0 }, "runs"],
    [{ seting: {} }, "seting"],
  ])("refuses %j", async (changes, words) => {
    const error = await replayWith(changes).catch((thrown) => thrown);
    expect(`${error.message} ${error.hint}`).toContain(words);
  });
});

test("a timed fault is tied to an event", async () => {
  const saved = {
    named: { settings: { volatile: "yes" } },
    operations: [add(0, 1)],
    faults: [kill(null, 100)],
    plan: {},
  };
  const { text } = await regressionTest(planOfSaved(saved, subject), LOST, subject, file);
  expect(optionsIn(text).faults[0].at).toEqual({ node: "n1", when: "after", event: "client: 200" });
});

test("a test of a built-in system finds its planted bug also with other noise, and passes without it", async () => {
  const raft = { system: await findSystem({ system: "raft-kv" }, SYSTEMS) };
  const request = (atMs, thread, f, value) => ({ atMs, thread, f, key: 0, value });
  const transfer = (startAtMs, ask, to) => ({
    fault: "hand-over",
    startAtMs,
    stopAtMs: startAtMs + 2,
    value: { handOver: { ask, to } },
  });
  const settings = {
    "election-timeout-ms": "600",
    "initial-members": "4",
    "lease-reads": "true",
    "max-clock-drift-ppm": "100000",
    "snapshot-every": "100",
  };
  const saved = {
    named: { bugs: ["stale-read"], settings },
    operations: [
      request(880, 1, "write", 1),
      request(920, 2, "cas", [1, 2]),
      request(960, 0, "cas", [2, 3]),
      request(980, 0, "cas", [3, 4]),
      request(1_020, 0, "read", null),
    ],
    faults: [transfer(935, "n3", "n1"), transfer(989, "n1", "n2")],
    plan: { noiseSeed: 812_869 },
  };
  const { text } = await regressionTest(
    planOfSaved(saved, raft),
    "linearizable/nonlinearizable",
    raft,
    file,
  );
  const options = { ...optionsIn(text), out };
  expect(await replayNearby(options)).toMatchObject({ valid: false, runs: 1 });
  const moved = await replayNearby({ ...options, plan: { ...options.plan, noiseSeed: 99 } });
  expect(moved.valid).toBe(false);
  expect(moved.runs).toBeGreaterThan(1);
  expect((await replayNearby({ ...options, bugs: [], runs: 20 })).valid).toBe(true);
});
