import { appendFileSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { parseRunFlags } from "../../cli/run-flags.ts";
import { defineSystem } from "../../system/define-system.ts";
import { openRunFolder } from "../folder/run-folder.ts";
import { ALL_CAPABILITIES, planOf } from "../plan/plan.ts";
import { VirtualClock } from "../runner/testing/virtual-clock.ts";
import { builtInPlan, simulateBuiltIn } from "../testing/built-in.ts";
import { logsOf } from "./file-feed.ts";
import { LogWatch } from "./log-watch.ts";
import { readTimedLines } from "./timed-lines.ts";

function watching(driver, definition = {}, given = {}) {
  const folder = openRunFolder(mkdtempSync(join(tmpdir(), "faultline-logs-")));
  onTestFinished(() => rmSync(folder.path, { recursive: true }));
  mkdirSync(join(folder.nodesPath, "n1", "data"), { recursive: true });
  const system = defineSystem({
    name: "own",
    command: ["own"],
    count: 1,
    workloads: ["register"],
    ...definition,
  });
  const flags = parseRunFlags({ system: "own", json: false, on: driver, ...given });
  const testCase = { plan: planOf(flags, 1, new Date(), ALL_CAPABILITIES, system), system };
  const watch = new LogWatch(logsOf(testCase, {}, folder), new VirtualClock(), testCase, folder);
  const notes = [];
  const write = (text, file = "stderr.log") =>
    appendFileSync(join(folder.nodesPath, "n1", file), text);
  watch.begin((note) => notes.push(note));
  return { folder, notes, watch, write };
}

test("crashes and patterns are noted with their next lines, unless they are ignored", () => {
  const definition = { failOnLog: /checksum/g, logs: ["own.log"] };
  const { notes, watch, write } = watching("local", definition, { ignoreLog: "known" });
  write("ready\npanic: known\npanic: new\r\n\ngoroutine 1\nb\nc\nd\n");
  write("bad checksum\nbad checksum\n", "data/own.log");
  watch.stop();
  write("panic: while stopping\n");
  expect(watch.close()).toEqual({ logs: { lines: 9, skippedBytes: 0 } });
  expect(notes).toMatchObject([
    { node: "n1", anomaly: "panic", line: "panic: new", following: ["goroutine 1", "b", "c"] },
    { anomaly: "log-pattern", pattern: "/checksum/" },
    { anomaly: "log-pattern" },
  ]);
});

test("a container's log file is checked after the run", () => {
  const { notes, watch, write } = watching("docker", { logs: ["logs/own.log"] });
  watch.stop();
  write("panic: late", "own.log");
  watch.close();
  expect(notes).toMatchObject([{ line: "panic: late", isLate: true }]);
});

test("frequent lines are thinned out in the history and on the timeline, and rare ones stay", () => {
  const { folder, notes, watch, write } = watching("local");
  for (let n = 0; n < 100; n++) write(`panic: bad index ${n}\n`);
  write("elected\n");
  watch.stop();
  watch.close();
  watch.save();
  expect(notes).toHaveLength(3);
  expect(
    readTimedLines(folder)
      .map(({ text }) => text)
      .slice(4),
  ).toEqual(["panic: bad index 4", "elected"]);
});

test("a pattern makes a simulated run invalid", async () => {
  const given = { system: "raft-kv", json: false, nemesis: "none", timeLimit: 1, rate: 10 };
  const plan = builtInPlan(
    parseRunFlags({ ...given, failOnLog: "^leader" }),
    1,
    new Date(),
    ALL_CAPABILITIES,
  );
  const { fingerprint } = await simulateBuiltIn(plan);
  expect([fingerprint, plan.reproduce]).toEqual([
    "logs/log-pattern",
    expect.stringContaining("--fail-on-log '^leader'"),
  ]);
  expect(() => parseRunFlags({ ...given, failOnLog: "(" })).toThrow("--fail-on-log");
});
