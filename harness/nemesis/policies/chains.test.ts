import { describe, expect, it, vi } from "vitest";
import { SAME_NODE } from "../../core/faults/chains.ts";
import { faultWindows } from "../../core/faults/faults.ts";
import { FakeCluster } from "../testing/fake-cluster.ts";
import { runFaults } from "../testing/run-faults.ts";

const step = (fault, target, more = {}) => ({
  fault,
  target,
  delayMs: 100,
  durationMs: 500,
  ...more,
});

async function windowsOf(chains, setup = {}) {
  const cluster = new FakeCluster(5);
  const { history } = await runFaults(cluster, "kill,pause,partition", {
    ...setup,
    more: { chains },
  });
  return faultWindows(history).map((it) => ({
    ...it,
    fromMs: it.fromNs / 1e6,
    toMs: it.toNs / 1e6,
  }));
}

describe("chains of faults", () => {
  it("repeats each chain in its own window, and leaves the time between them quiet", async () => {
    const windows = await windowsOf([
      { fromMs: 0, untilMs: 4_000, steps: [step("pause", "one")] },
      { fromMs: 8_000, untilMs: 12_000, steps: [step("kill", "one")] },
    ]);
    const within = (from, to) => windows.filter((it) => it.fromMs >= from && it.toMs <= to);
    expect(within(0, 4_100).map((it) => it.fault)).toEqual(Array(5).fill("pause"));
    expect(within(8_000, 12_100).map((it) => it.fault)).toEqual(Array(5).fill("kill"));
    expect(windows).toHaveLength(10);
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

  it("waits until writes succeed again", async () => {
    let nowMs = 0;
    const onTick = (ms) => {
      nowMs = ms;
    };
    const chains = [{ fromMs: 0, untilMs: 9_000, steps: [step("kill", "one")] }];
    const windows = await windowsOf(chains, { onTick, serves: () => nowMs < 400 || nowMs > 5_000 });
    expect(windows.slice(0, 2).map((it) => Math.floor(it.fromMs / 1_000))).toEqual([0, 5]);
  });

  it("injects nothing more after a node has failed to restart", async () => {
    const cluster = new FakeCluster(5);
    cluster.processes.restart = async () => ({ holds: false, evidence: null });
    const chains = [
      { fromMs: 0, untilMs: 15_000, steps: [step("kill", "one"), step("pause", "one")] },
    ];
    const onUnhealed = vi.fn();
    const { history } = await runFaults(cluster, "kill,pause", { more: { chains, onUnhealed } });
    expect(faultWindows(history).map((it) => it.fault)).toEqual(["kill"]);
    expect(onUnhealed).toHaveBeenCalled();
  });

  it("skips a step whose trigger never fires, and goes on", async () => {
    const steps = [step("pause", "one"), step("kill", SAME_NODE, { after: "rare-log" })];
    const windows = await windowsOf([{ fromMs: 0, untilMs: 5_000, steps }]);
    expect(windows.map((it) => it.fault)).toEqual(["pause", "pause"]);
  });
});
