import { expect, test } from "vitest";
import { failovers, faultWindows } from "../../core/faults/faults.ts";
import { FakeCluster } from "../testing/fake-cluster.ts";
import { runFaults } from "../testing/run-faults.ts";

const DEFAULT = { extendsRun: true, timeoutMs: 30_000 };
const seconds = ({ fromNs, toNs }) => (toNs - fromNs) / 1e9;
const lengthOf = (history) => history.operations.at(-1).invoke.time / 1e9;

/** Three nodes that replace a leader after it has been unreachable for `failoverMs`. */
function run(list, failoverMs, failover = DEFAULT) {
  const cluster = new FakeCluster(3);
  let [leader, term, heardMs] = ["n1", 1, 0];
  cluster.elect(leader, term);
  const isReachable = (node) =>
    cluster.states.get(node) === "running" && cluster.grudge.get(node)?.size !== 2;
  const onTick = (timeMs) => {
    if (isReachable(leader)) heardMs = timeMs;
    if (timeMs - heardMs < failoverMs) return;
    leader = cluster.nodes.find(isReachable) ?? leader;
    cluster.elect(leader, ++term);
  };
  return runFaults(cluster, list, { failover, onTick });
}

test("faults on the leader outlast a failover of 12 s, and the run is extended and says so", async () => {
  const { history, messages } = await run("partition,kill,pause", 12_000);
  const windows = faultWindows(history);
  const [paused, isolated] = ["leader", "leader-minority"].map((target) =>
    windows.find((it) => it.target === target),
  );
  expect([paused.fault, isolated.fault]).toEqual(["pause", "partition"]);
  for (const window of [paused, isolated]) expect(seconds(window)).toBeCloseTo(15, 0);
  expect(failovers(history)[0]).toEqual({
    from: "n1",
    to: "n2",
    afterMs: expect.closeTo(12_000, -3),
  });
  expect(windows.some(({ fault, nodes }) => fault === "kill" && nodes.length === 3)).toBe(true);
  expect(lengthOf(history)).toBeGreaterThan(45);
  expect(lengthOf(history)).toBeLessThanOrEqual(50);
  expect(messages[0]).toContain("The run is extended");
});

test("a fast failover does not extend the run", async () => {
  const { history, messages } = await run("partition,kill,pause", 300);
  expect(failovers(history).filter(({ to }) => to !== null).length).toBeGreaterThan(2);
  expect(lengthOf(history)).toBeLessThanOrEqual(20);
  expect(messages).toEqual([]);
});

test("a system that never fails over is waited for once", async () => {
  const { history } = await run("partition,kill,pause", Number.POSITIVE_INFINITY);
  const [first, ...others] = failovers(history);
  expect(first).toMatchObject({ to: null, afterMs: expect.closeTo(30_000, -3) });
  expect(others.length).toBeGreaterThan(0);
  for (const { afterMs } of others) expect(afterMs).toBeLessThan(3_000);
});

test("the user's time limit is kept, and leaves time for every fault", async () => {
  const { history } = await run("partition,kill,pause", 25_000, { ...DEFAULT, extendsRun: false });
  expect(new Set(faultWindows(history).map(({ fault }) => fault)).size).toBe(3);
  expect(failovers(history).every(({ to }) => to === null)).toBe(true);
  expect(lengthOf(history)).toBeLessThanOrEqual(20);
});

test("an aimed fault waits too, unless it has a duration", async () => {
  const firstOf = async (list) => seconds(faultWindows((await run(list, 5_000)).history)[0]);
  expect(await firstOf("kill:target=leader")).toBeGreaterThan(7);
  expect(await firstOf("kill:target=leader:duration=2s")).toBe(2);
});

test("a fault stops waiting while another fault leaves no majority", async () => {
  const list = "kill:target=n2:duration=15s,pause:target=leader";
  const { history, messages } = await run(list, Number.POSITIVE_INFINITY);
  expect(failovers(history)[0]).toMatchObject({ from: "n1", to: null });
  expect(failovers(history)[0].afterMs).toBeLessThan(10_000);
  expect(messages.join()).toContain("no majority");
});

test("with one leader per shard, `leader` takes one, and the others do not count as its successors", async () => {
  const cluster = new FakeCluster(6);
  for (const node of ["n1", "n2", "n3"]) cluster.views.set(node, { leader: true });
  const { history } = await runFaults(cluster, "pause", { failover: DEFAULT });
  expect(faultWindows(history)[0].nodes).toHaveLength(1);
  expect(failovers(history)[0].to).toBe(null);
  const all = await runFaults(cluster, "pause:target=leaders:duration=1s", { failover: DEFAULT });
  expect(faultWindows(all.history)[0].nodes).toEqual(["n1", "n2", "n3"]);
});

const anyNode = (timeMs) => `n${1 + (Math.floor(timeMs / 100) % 3)}`;

test.each([
  ["writes move to another node", (ms) => (ms < 5_000 ? "n1" : "n2"), undefined, [6, 8]],
  ["all nodes serve after failoverTime", anyNode, 10_000, [12, 14]],
  ["all nodes serve, and failoverTime is unknown", anyNode, undefined, [29, 31]],
  ["only the old leader serves", () => "n1", 10_000, [29, 31]],
])("the wait if no node reports a failover and %s", async (_, nodeAt, expectedMs, [low, high]) => {
  const cluster = new FakeCluster(3);
  cluster.elect("n1", 1);
  const setup = { failover: { ...DEFAULT, expectedMs }, nodeAt, gapMs: 100 };
  const { history } = await runFaults(cluster, "partition:target=leader", setup);
  expect(seconds(faultWindows(history)[0])).toSatisfy((it) => it > low && it < high);
  expect(failovers(history)[0].to).toBe(null);
});
