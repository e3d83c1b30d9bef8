import { expect, test } from "vitest";
import { faultWindows } from "../../../core/faults/faults.ts";
import { FakeCluster } from "../../testing/fake-cluster.ts";
import { runFaults } from "../../testing/run-faults.ts";

const running = ({ nodes, states }) => nodes.filter((node) => states.get(node) === "running");

/** The faults of the first episode, in a cluster that serves while a majority runs. */
async function run(nodeCount, serves = (cluster) => 2 * running(cluster).length > nodeCount) {
  const cluster = new FakeCluster(nodeCount);
  const more = { replicas: { majority: cluster.nodes }, laggingAfter: 0 };
  const setup = { more, gapMs: 100, serves: () => serves(cluster) };
  const { history } = await runFaults(cluster, "kill,pause", setup);
  const windows = faultWindows(history);
  const end = windows.findIndex(({ target }) => target !== "explicit");
  const served = (fromNs, toNs) =>
    history.operations.filter(
      ({ completion, invoke }) =>
        completion.type === "ok" && fromNs <= invoke.time && invoke.time <= toNs,
    ).length;
  return { nodes: cluster.nodes, served, windows: windows.slice(0, end) };
}

test.each([3, 4, 5])(
  "%i nodes all restart while some lag, and those are then needed for a majority",
  async (nodeCount) => {
    const { nodes, served, windows } = await run(nodeCount);
    const [lagging, first, second, last] = windows.slice(-4);
    const without = ({ nodes: out }) => nodes.filter((node) => !out.includes(node));
    expect([lagging, first, second, last].map(({ fault }) => fault).join()).toBe(
      "pause,kill,kill,pause",
    );
    expect(new Set(windows.slice(0, -4).flatMap((it) => it.nodes))).toEqual(new Set(nodes));
    expect(first.nodes).toEqual(without(lagging));
    expect(second.nodes).toEqual(expect.arrayContaining(lagging.nodes));
    expect(second.nodes).toEqual(without(last));
    expect(second.nodes.length).toBe(Math.floor(nodeCount / 2) + 1);
    expect(served(first.toNs, second.fromNs)).toBeGreaterThan(0);
    expect(served(second.toNs, last.toNs)).toBeGreaterThan(0);
    expect(last.fromNs).toBeLessThanOrEqual(second.toNs);
    expect(lagging.toNs).toBeGreaterThanOrEqual(second.fromNs);
  },
);

test("the episode is abandoned if the system does not serve without a minority", async () => {
  const { windows } = await run(3, (cluster) => running(cluster).length === 3);
  expect(windows.map(({ fault, fromNs, toNs }) => [fault, (toNs - fromNs) / 1e9])).toEqual([
    ["pause", expect.closeTo(5, 1)],
  ]);
});

test("paused nodes resume if a restart waits for them", async () => {
  const cluster = new FakeCluster(3);
  const { restart } = cluster.processes;
  const waiting = [];
  cluster.processes.restart = async (node) => {
    if ([...cluster.states.values()].includes("paused"))
      await new Promise((resolve) => waiting.push(resolve));
    return restart(node);
  };
  const onTick = () => {
    if (![...cluster.states.values()].includes("paused")) for (const go of waiting.splice(0)) go();
  };
  const more = { replicas: { majority: cluster.nodes }, laggingAfter: 0 };
  const { history } = await runFaults(cluster, "kill,pause", { more, onTick, gapMs: 100 });
  const { fromNs, toNs } = faultWindows(history).find(({ fault }) => fault === "kill");
  expect((toNs - fromNs) / 1e9).toBeCloseTo(5, 0);
});
