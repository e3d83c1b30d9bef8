import { describe, expect, test } from "vitest";
import { requestOf } from "../../api/run-options.ts";
import { parseRunFlags } from "../../cli/run-flags.ts";
import { faultRecords } from "../../core/faults/faults.ts";
import { templateOf } from "../../core/history/log-lines.ts";
import { scheduleOf } from "../../hunt/replay/schedule-of.ts";
import { ALL_CAPABILITIES } from "../../run/plan/plan.ts";
import { builtInPlan, simulateBuiltIn } from "../../run/testing/built-in.ts";
import { EmittingFeed } from "../../simulator/cluster/emitting-feed.ts";
import { parseConfig } from "../../system/config.ts";
import { listedFaultText, parseFaultList } from "../aim/fault-list.ts";
import { FakeCluster } from "../testing/fake-cluster.ts";
import { runFaults } from "../testing/run-faults.ts";

/** Runs a fault list while `script` acts at the given times. Returns the injections, and when the script acted. */
async function runScript(list, script, setup = {}) {
  const cluster = new FakeCluster(3);
  const logs = new EmittingFeed();
  const due = Object.entries(script);
  const actedMs = [];
  const onTick = (timeMs) => {
    setup.always?.(logs, timeMs);
    if (due.length === 0 || timeMs < Number(due[0][0])) return;
    actedMs.push(timeMs);
    due.shift()[1]((node, line) => logs.write(node, `${line}\n`), cluster);
  };
  const { history } = await runFaults(cluster, list, { ...setup, logs, onTick });
  return { actedMs, starts: startsIn(history) };
}

const startsIn = (history) =>
  faultRecords(history)
    .filter(({ record }) => record.outcome === "installed")
    .map(({ op, record }) => ({ ...record, atMs: op.time / 1e6 }));

test("tutorial: a fault follows each matching log line within 50 ms, on the node that logged it", async () => {
  const { actedMs, starts } = await runScript("kill:after=/snapshot \\d+/i", {
    1000: (log) => log("n1", "no snapshot yet"),
    2000: (log) => log("n2", "Snapshot 7 started"),
    9000: (log) => log("n3", "snapshot 8 started"),
  });
  expect(starts.map(({ nodes }) => nodes)).toEqual([["n2"], ["n3"]]);
  expect(starts[0].description).toBe('killed n2, after n2 logged "Snapshot 7 started"');
  const delays = starts.map(({ atMs }, at) => atMs - actedMs[at + 1]);
  for (const delay of delays) expect(delay >= 0 && delay <= 50, String(delay)).toBe(true);
  expect(delays[0]).not.toBe(delays[1]);
});

test("a target and a delay replace the defaults, and lines during the fault fire nothing", async () => {
  const { actedMs, starts } = await runScript(
    "pause:after=/sync/:target=n1:delay=200ms:duration=2s",
    {
      1000: (log) => log("n2", "sync"),
      2000: (log) => log("n2", "sync"),
    },
  );
  expect(starts).toMatchObject([{ nodes: ["n1"], atMs: expect.closeTo(actedMs[0] + 200) }]);
});

test("a leader change fires on the new leader, but the first election does not", async () => {
  const { starts } = await runScript("pause:after=leader-change", {
    1000: (_, cluster) => cluster.elect("n1", 1),
    3000: (_, cluster) => cluster.elect("n3", 2),
  });
  expect(starts).toMatchObject([{ nodes: ["n3"], trigger: { after: "leader-change" } }]);
});

test("a node is killed again after its restart, without starting an endless chain", async () => {
  const { starts } = await runScript("kill:target=n2,kill:after=restart", {});
  expect(starts.length).toBeGreaterThan(5);
  for (const [at, { nodes, trigger }] of starts.entries())
    expect([nodes, trigger?.after]).toEqual([["n2"], at % 2 === 1 ? "restart" : undefined]);
});

test("a trigger that never fires does not hold up the other entries of its fault", async () => {
  const timesOf = async (list) => (await runScript(list, {})).starts.map(({ atMs }) => atMs);
  const alone = await timesOf("kill:target=n1");
  expect(await timesOf("kill:target=n1,kill:after=/never/")).toEqual(alone);
});

describe("rare log lines", () => {
  const always = (logs, timeMs) => {
    for (let n = 0; n < 40; n++) logs.write("n1", `request ${timeMs} took ${n}ms\n`);
  };

  test.each([
    [
      "2026-01-02T10:00:00.1Z INFO sent snapshot 17 to 10.0.0.2:2380",
      "* INFO sent snapshot * to *",
    ],
    ['12:M 01 Jan user "ann" took 0x1f, 3.5ms', "* Jan user * took *"],
    ['{"ts":1.5,"msg":"elected leader","term":4}', '{"ts"* msg":"elected leader","term"*'],
  ])("the template of %s", (line, template) => expect(templateOf(line)).toBe(template));

  test("a rare template fires, and a frequent one or a stack trace does not", async () => {
    const script = {
      8000: (log) => log("n3", "    at compact (store.js)"),
      9000: (log) => log("n2", "compacting segment 4"),
    };
    const { starts } = await runScript("kill:after=rare-log", script, { always });
    // The first request line was rare too, when it was new.
    expect(starts.map(({ trigger }) => trigger.node)).toEqual(["n1", "n2"]);
  });

  test("episodes get extra faults at rare lines, and are unchanged without such lines", async () => {
    const list = "partition,kill,pause";
    const words = "ant bee cat dog eel fox gnu hen".split(" ");
    let count = 0;
    const chatty = (logs) =>
      ++count % 10 === 0 &&
      logs.write("n2", `${[1, 8, 64].map((it) => words[Math.floor(count / 10 / it) % 8])}\n`);
    const { starts } = await runScript(list, {}, { usesRareLogs: true, always: chatty });
    const extra = starts.filter(({ trigger }) => trigger);
    expect(extra.length).toBeGreaterThan(1);
    for (const { nodes } of extra) expect(nodes).toEqual(["n2"]);
    const targetsOf = async (usesRareLogs) =>
      (await runScript(list, {}, { usesRareLogs })).starts.map(({ description }) => description);
    expect(await targetsOf(true)).toEqual(await targetsOf(false));
  });
});

const planWith = (nemesis, more = {}) =>
  builtInPlan(
    parseRunFlags({
      system: "raft-kv",
      on: "sim",
      json: false,
      nemesis,
      timeLimit: 4,
      rate: 30,
      nodeCount: 3,
      ...more,
    }),
    1,
    new Date(),
    ALL_CAPABILITIES,
  );

describe("in the simulator", () => {
  test("a run with triggers repeats, and its schedule replays without them", async () => {
    const plan = planWith(
      "pause:target=leader,kill:after=leader-change,partition:after=/^candidate/",
    );
    const { hash, history, verdict } = await simulateBuiltIn(plan);
    expect(verdict.valid, verdict.reason).toBe(true);
    expect((await simulateBuiltIn(plan)).hash).toBe(hash);
    const replayed = await simulateBuiltIn({ ...plan, schedule: scheduleOf(history, plan) });
    const brief = (it) => startsIn(it).map(({ atMs, fault, nodes }) => [fault, nodes, atMs]);
    expect(brief(replayed.history)).toEqual(brief(history));
    expect(replayed.verdict.notTested.map(({ kind }) => kind)).not.toContain("trigger-not-fired");
  });

  test.each([
    ["kill:after=/never/", "unknown"],
    ["kill:after=/never/,kill:target=one", true],
  ])("%s lists its trigger as not tested, and is %s", async (list, valid) => {
    const { verdict } = await simulateBuiltIn(planWith(list));
    expect(verdict.valid).toBe(valid);
    expect(verdict.notTested.filter(({ fault }) => fault === "kill")).toMatchObject([
      { kind: "trigger-not-fired", message: expect.stringContaining("/never/") },
    ]);
  });
});

describe("syntax", () => {
  test("code, suites and the command line agree, even if a pattern has separators", async () => {
    const list = [
      { fault: "kill", after: { log: /term: \d{1,3}, a\/b[/]/i }, delay: "0ms" },
      { fault: "pause", after: { log: "v1.2 (new)" } },
      { fault: "partition", after: "restart", target: "leader" },
    ];
    const text = String.raw`kill:after=/term: \d{1,3}, a\/b[/]/i:delay=0ms,pause:after=/v1\.2 \(new\)/,partition:after=restart:target=leader`;
    expect((await requestOf({ system: "raft-kv", nemesis: list })).flags.faults).toBe(text);
    const axes = { system: ["raft-kv"], workload: ["register"], driver: ["sim"], nemesis: [list] };
    const config = parseConfig({ suites: { own: { budget: 10, axes } } }, "faultline.config.ts");
    expect(config.suites.own.axes.nemesis).toEqual([text]);
    const parsed = parseFaultList(text);
    expect(parsed[0]).toEqual({ fault: "kill", after: String(list[0].after.log), delayMs: 0 });
    expect(parseFaultList(parsed.map(listedFaultText).join())).toEqual(parsed);
  });

  test.each([
    ["kill:after=snapshot", "unknown trigger 'snapshot'"],
    ["kill:after=/snapshot", "unknown trigger '/snapshot'"],
    ["kill:after=/(/", "Invalid regular expression"],
    ["kill:after=/a*/", "matches an empty line"],
    ["kill:delay=1s", "delay needs a trigger"],
    ["kill:after=restart:delay=soon", "the delay 'soon' is not a time"],
    ["membership:after=restart", "an admin operation cannot wait"],
  ])("%s is refused", (list, message) => expect(() => planWith(list)).toThrow(message));
});
