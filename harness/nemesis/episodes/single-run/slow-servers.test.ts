import { expect, test } from "vitest";
import { failovers, faultWindows } from "../../../core/faults/faults.ts";
import { sleep } from "../../../core/time/waiting.ts";
import { VirtualClock } from "../../../run/runner/testing/virtual-clock.ts";
import { FakeCluster } from "../../testing/fake-cluster.ts";
import { runFaults } from "../../testing/run-faults.ts";

const SEEDS = [1, 2];
const DECLARED = { failoverMs: 8_000, detectionMs: 8_000, outageTargets: ["one"] };
const seconds = ({ fromNs, toNs }) => (toNs - fromNs) / 1e9;

/** Three nodes that serve while two are reachable. A leader is replaced after 5 s. */
async function run(list, shape, { restartMs = 8_000, seed = 1, timeLimitMs = 60_000 } = {}) {
  const [cluster, clock] = [new FakeCluster(3), new VirtualClock()];
  const { restart } = cluster.processes;
  cluster.processes.restart = (node) => sleep(clock, restartMs).then(() => restart(node));
  const reachable = () =>
    cluster.nodes.filter(
      (node) => cluster.states.get(node) === "running" && cluster.grudge.get(node)?.size !== 2,
    );
  let [leader, term, heardMs] = ["n1", 1, 0];
  const onTick = (timeMs) => {
    if (reachable().includes(leader)) heardMs = timeMs;
    else if (timeMs - heardMs > 5_000) [leader, term] = [reachable()[0] ?? leader, term + 1];
    cluster.elect(leader, term);
  };
  const failover = { extendsRun: true, timeoutMs: 30_000 };
  const replicas = shape.rejoinMs ? {} : { majority: cluster.nodes };
  const { history } = await runFaults(cluster, list, {
    ...{ clock, seed, timeLimitMs, gapMs: 100, serves: () => reachable().length >= 2 },
    ...(shape.outageTargets?.includes("leader") && { failover, onTick }),
    more: { intervalMs: 10_000, laggingAfter: 2, limitsRestarts: true, replicas, ...shape },
  });
  const served = history.operations.filter(({ completion }) => completion?.type === "ok");
  const windows = faultWindows(history);
  return { history, windows, availability: served.length / history.operations.length };
}

test.for(SEEDS)(
  "without leaders, a warm node is isolated until it is noticed (%i)",
  async (seed) => {
    const { availability, windows } = await run(
      "partition,kill,pause,power-loss,packet",
      DECLARED,
      { seed },
    );
    const [first, second] = windows;
    expect(first).toMatchObject({ fault: "partition", target: "one" });
    expect(first.fromNs).toBeGreaterThanOrEqual(4e9);
    expect(seconds(first)).toBeCloseTo(11, 0);
    expect(second.fromNs).toBeGreaterThan(first.toNs);
    expect(new Set(windows.map(({ fault }) => fault)).size).toBe(5);
    expect(availability).toBeGreaterThan(0.75);
  },
);

test.for(SEEDS)(
  "a leader is replaced repeatedly, even if nodes rejoin slowly (%i)",
  async (seed) => {
    const shape = { ...DECLARED, outageTargets: ["leader"], rejoinMs: 3_000 };
    const { history, windows } = await run("partition,kill,pause,packet", shape, { seed });
    expect(windows[0]).toMatchObject({ fault: "partition", target: "leader" });
    expect(windows[1].fromNs).toBeGreaterThan(windows[0].toNs);
    expect(failovers(history).filter(({ to }) => to !== null).length).toBeGreaterThan(1);
    expect(new Set(windows.map(({ fault }) => fault)).size).toBe(4);
  },
);

test.for(["kill", "partition,kill,pause"])(
  "slow restarts are measured and limited: %s",
  async (list) => {
    const timing = { restartMs: 12_000, timeLimitMs: 120_000 };
    const killsOf = async (shape) =>
      (await run(list, shape, timing)).windows.filter(({ fault }) => fault === "kill");
    const kills = await killsOf({});
    expect(kills.length).toBeLessThanOrEqual(3);
    expect(kills.some(({ target }) => target === "all")).toBe(true);
    expect((await killsOf({ limitsRestarts: false })).length).toBeGreaterThan(5);
  },
);

test("fast restarts do not change the schedule", async () => {
  const windowsOf = async (limitsRestarts) =>
    (await run("partition,kill,pause", { limitsRestarts }, { restartMs: 500 })).windows;
  expect(await windowsOf(true)).toEqual(await windowsOf(false));
});

test("a long run has outages of several types, and a short one still has every fault", async () => {
  const long = await run("partition,pause", DECLARED, { timeLimitMs: 90_000 });
  const outages = long.windows.filter((it) => seconds(it) > 10);
  expect(new Set(outages.map(({ fault }) => fault)).size).toBe(2);
  const short = await run("partition,pause", DECLARED, { timeLimitMs: 12_000 });
  expect(new Set(short.windows.map(({ fault }) => fault)).size).toBe(2);
});
