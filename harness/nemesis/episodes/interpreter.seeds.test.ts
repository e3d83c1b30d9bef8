import { describe, expect, it, vi } from "vitest";
import { chainAsEpisode } from "../../compat/chains.ts";
import { episodesIn, PREVIOUS_NODE, SAME_NODE } from "../../core/faults/episodes.ts";
import { faultWindows } from "../../core/faults/faults.ts";
import {
  AdministeredCluster,
  FAKE_ADMINISTRATION,
  instantClock,
} from "../testing/administered-cluster.ts";
import { FakeCluster } from "../testing/fake-cluster.ts";
import { runFaults } from "../testing/run-faults.ts";
import { GENERATED } from "./generate.ts";

const step = (fault, target, more = {}) => ({
  fault,
  target,
  delayMs: 100,
  durationMs: 500,
  ...more,
});

const phasesOf = (chains) =>
  chains.map((it) => ({ ...it, episodes: [chainAsEpisode.parse(it.steps)] }));

async function windowsOf(chains, more = {}) {
  const cluster = new FakeCluster(5);
  const { history } = await runFaults(cluster, "kill,pause,partition", {
    more: { ...more, phases: phasesOf(chains) },
  });
  return faultWindows(history).map((it) => ({
    ...it,
    fromMs: it.fromNs / 1e6,
    toMs: it.toNs / 1e6,
  }));
}

it.each(["partition", "disk-slow", "power-loss", "pause"])(
  "%s hits the nodes that a step lists",
  async (fault) => {
    const steps = [{ fault, target: ["n2", "n4"], start: "with", delay: 0, duration: 1 }];
    const phases = [{ fromMs: 0, untilMs: 9_000, episodes: [{ name: "", steps }], endsRun: true }];
    const { history } = await runFaults(new FakeCluster(5), fault, { more: { phases } });
    expect(faultWindows(history).map((it) => it.nodes)).toEqual([["n2", "n4"]]);
  },
);

describe("the stored chains of 0.3.0", () => {
  it("repeats each chain in its own window, and leaves the time between them quiet", async () => {
    const windows = await windowsOf([
      { fromMs: 0, untilMs: 4_000, steps: [step("pause", "one")] },
      { fromMs: 8_000, untilMs: 12_000, steps: [step("kill", "one")] },
    ]);
    const within = (from, to) => windows.filter((it) => it.fromMs >= from && it.toMs <= to);
    expect(within(0, 4_100).map((it) => it.fault)).toEqual(Array(6).fill("pause"));
    expect(within(8_000, 12_100).map((it) => it.fault)).toEqual(Array(6).fill("kill"));
    expect(windows).toHaveLength(12);
  });

  it("hits the node of the first step again, after that step is healed", async () => {
    const steps = [step("partition", "one"), step("kill", SAME_NODE)];
    const windows = await windowsOf([{ fromMs: 0, untilMs: 12_000, steps }]);
    const [first, second] = steps.map(({ fault }) => windows.filter((it) => it.fault === fault));
    expect(new Set(first.map((it) => it.nodes[0])).size).toBeGreaterThan(1);
    expect(second.map((it) => it.nodes)).toEqual(first.map((it) => it.nodes));
    for (const [at, { fromMs }] of second.entries()) expect(fromMs).toBeGreaterThan(first[at].toMs);
  });

  it("keeps a fault active until the step that overlaps it has started", async () => {
    const steps = [step("partition", "one"), step("kill", "one", { overlaps: true, delayMs: 900 })];
    const [partition, kill] = await windowsOf([{ fromMs: 0, untilMs: 1_000, steps }]);
    expect(kill.fromMs - partition.fromMs).toBeCloseTo(900);
    expect(partition.toMs).toBeGreaterThanOrEqual(kill.fromMs);
  });

  it("waits until every node is back", async () => {
    const gate = { heldUntilNs: (ns) => (ns > 4e8 && ns < 5e9 ? 5e9 : null) };
    const chains = [{ fromMs: 0, untilMs: 9_000, steps: [step("kill", "one")] }];
    const windows = await windowsOf(chains, { gate });
    expect(windows.slice(0, 2).map((it) => Math.floor(it.fromMs / 1_000))).toEqual([0, 5]);
  });

  it("injects nothing more after a node has failed to restart", async () => {
    const cluster = new FakeCluster(5);
    cluster.processes.restart = async () => ({ holds: false, evidence: null });
    const chains = [
      { fromMs: 0, untilMs: 15_000, steps: [step("kill", "one"), step("pause", "one")] },
    ];
    const onUnhealed = vi.fn();
    const { history } = await runFaults(cluster, "kill,pause", {
      more: { phases: phasesOf(chains), onUnhealed },
    });
    expect(faultWindows(history).map((it) => it.fault)).toEqual(["kill"]);
    expect(onUnhealed).toHaveBeenCalled();
  });

  it("skips a step whose trigger never fires, and goes on", async () => {
    const steps = [step("pause", "one"), step("kill", SAME_NODE, { after: "rare-log" })];
    const windows = await windowsOf([{ fromMs: 0, untilMs: 5_000, steps }]);
    expect(windows.map((it) => it.fault)).toEqual(["pause", "pause"]);
  });
});

describe("episodes", () => {
  const of = (fault, target, more) => ({
    fault,
    target,
    start: "instead",
    delay: 0,
    duration: 0,
    ...more,
  });

  /** Runs each list of steps once, on three nodes that replace an unreachable leader after `failoverMs`. */
  async function play(lists, { failoverMs = 300, ...setup } = {}) {
    const cluster = new FakeCluster(3);
    const isUp = (node) =>
      cluster.states.get(node) === "running" && cluster.grudge.get(node)?.size !== 2;
    let [leader, term, heardMs] = ["n1", 1, 0];
    const onTick = (ms) => {
      if (isUp(leader)) heardMs = ms;
      else if (ms - heardMs > failoverMs)
        [leader, term, heardMs] = [cluster.nodes.find(isUp), term + 1, ms];
      cluster.elect(leader, term);
    };
    const episodes = lists.map((steps, at) => ({ name: `e${at}`, steps }));
    const { history, records } = await runFaults(cluster, "kill,pause,partition", {
      ...{ onTick, serves: () => isUp(leader), failover: { extendsRun: false, timeoutMs: 30_000 } },
      ...setup,
      more: { phases: [{ fromMs: 0, untilMs: 12_000, episodes }], ...setup.more },
    });
    const windows = faultWindows(history).slice(0, lists.flat().length);
    return {
      history,
      records,
      windows: windows.map((it) => ({ ...it, ms: (it.toNs - it.fromNs) / 1e6 })),
    };
  }

  it("replaces a partition without healing it, as soon as another node leads", async () => {
    const isolate = of("partition", "leader", { until: "failover" });
    const { records, windows } = await play([[isolate, isolate, isolate]]);
    expect(records.slice(0, 4).map((it) => [it.phase, it.nodes[0], it.failover?.to])).toEqual([
      ["start", "n1", undefined],
      ["start", "n2", "n2"],
      ["start", "n1", "n1"],
      ["stop", "n1", "n2"],
    ]);
    for (const { ms } of windows) expect(ms).toBeLessThan(550);
  });

  it("injects a replacement of another type before it heals, and can aim at the previous node", async () => {
    const { records } = await play([
      [
        of("pause", "n2", { duration: 1 }),
        of("kill", "n3"),
        of("pause", PREVIOUS_NODE, { start: "after" }),
      ],
    ]);
    expect(records.slice(0, 5).map((it) => it.description)).toEqual([
      "paused n2",
      "killed n3",
      "resumed n2",
      "restarted n3",
      "paused n3",
    ]);
  });

  it.each([
    [400, "leader", {}],
    [1_800, "leader", {}],
    [1_800, "n1", { failover: undefined }],
  ])(
    "scales times to a failover of %i ms, with the target %s",
    async (failoverMs, target, setup) => {
      const lists = [
        [of("pause", target, { until: "failover" })],
        [of("pause", "n3", { duration: 2 })],
      ];
      const { history, windows } = await play(lists, { failoverMs, ...setup });
      expect(windows[1].ms / failoverMs).toBeGreaterThan(1.9);
      expect(windows[1].ms / failoverMs).toBeLessThan(2.6);
      expect(episodesIn(history)[1]).toMatchObject({ number: 2, name: "e1", planned: [0, 1] });
    },
  );

  it("ends a step after a number of writes, or if they do not come", async () => {
    const {
      history,
      windows: [lag, dead],
    } = await play([[of("pause", "n3", { until: 30 })], [of("pause", "n1", { until: 1 })]], {
      failoverMs: Infinity,
    });
    expect(
      history.operations.filter(
        ({ invoke }) => lag.fromNs < invoke.time && invoke.time <= lag.toNs,
      ),
    ).toHaveLength(30);
    expect(dead.ms).toBe(4_000);
  });

  it.each([
    [300, ["partition", "pause", "kill"]],
    [Infinity, ["partition", "partition", "partition"]],
  ])("continues a chain only if writes resume (failover of %d ms)", async (failoverMs, faults) => {
    const chain = [of("partition", "n1", { until: 1 }), of("pause", "n3"), of("kill", "n3")];
    const { windows } = await play([chain], { failoverMs });
    expect(new Set(windows.map((it) => it.fault))).toEqual(new Set(faults));
  });

  it.each([
    [GENERATED.name, ["slow", "owed", GENERATED.name]],
    ["named", ["slow", "named", "named"]],
  ])("lets a late episode take the time only of generated ones (%s)", async (next, names) => {
    const episode = (name, duration = 1) => ({ name, steps: [of("pause", "n3", { duration })] });
    const phases = [
      { fromMs: 0, untilMs: 2_000, episodes: [episode("slow", 3), episode("owed")] },
      { fromMs: 2_000, untilMs: 9_000, episodes: [episode(next)] },
    ];
    const { history } = await runFaults(new FakeCluster(3), "pause", { more: { phases } });
    expect(
      episodesIn(history)
        .slice(0, 3)
        .map((it) => it.name),
    ).toEqual(names);
  });

  it("cuts a chain short when the next phase is due", async () => {
    const steps = Array(9).fill(of("partition", "one", { duration: 1 }));
    const phases = [
      { fromMs: 0, untilMs: 4_000, episodes: [{ name: "long", steps }] },
      {
        fromMs: 4_000,
        untilMs: 7_000,
        episodes: [{ name: "next", steps: [of("pause", "n3", { duration: 1 })] }],
      },
    ];
    const { history } = await runFaults(new FakeCluster(3), "pause,partition", {
      more: { phases },
    });
    expect(faultWindows(history).findIndex((it) => it.fault === "pause")).toBe(5);
  });

  it("ends a step within the outage that the system tolerates", async () => {
    const { windows } = await play([[of("pause", "n3", { until: 5_000 })]], {
      more: { toleratedOutageMs: 700 },
    });
    expect(windows[0].ms).toBe(700);
  });
});

it("restores the members after a long fault that has left them without a leader", async () => {
  const cluster = new AdministeredCluster(5);
  cluster.elect("n1");
  const steps = [
    { fault: "membership", target: "join", start: "with", delay: 0, duration: 1 },
    { fault: "pause", target: ["n1"], start: "during", delay: 0.5, duration: 13 },
  ];
  const phases = [{ fromMs: 0, untilMs: 2_000, episodes: [{ name: "", unitMs: 1_000, steps }] }];
  const administered = {
    administration: FAKE_ADMINISTRATION,
    membersAtStart: ["n1", "n2", "n3"],
    clock: instantClock(),
  };
  const onUnhealed = vi.fn();
  const { records } = await runFaults(cluster, "membership,pause", {
    gapMs: 100,
    more: { administered, onUnhealed, phases },
  });
  const outcomes = records.flatMap((it) => (it.fault === "membership" ? it.outcome : []));
  expect([...new Set(outcomes)]).toEqual(["installed", "failed", "healed"]);
  expect(onUnhealed).not.toHaveBeenCalled();
});

it("runs the basics first, even if the clients' setup has taken their whole phase", async () => {
  const phases = phasesOf([
    { fromMs: 0, untilMs: 3_000, steps: [step("kill", "one")] },
    { fromMs: 3_000, untilMs: 9_000, steps: [step("pause", "one")] },
  ]);
  phases[0].episodes[0].name = "the leader is killed";
  const more = { phases, gate: { heldUntilNs: (ns) => (ns < 5e9 ? 5e9 : null) } };
  const { history } = await runFaults(new FakeCluster(5), "kill,pause", { more });
  expect(faultWindows(history).slice(0, 2)).toMatchObject([{ fault: "kill" }, { fault: "pause" }]);
});
