import { expect, test } from "vitest";
import type { WriteWait } from "../../cluster/cluster.ts";
import { random } from "../../core/random.ts";
import { FakeCluster } from "../testing/fake-cluster.ts";
import { awaitLeaders, awaitPendingWrites } from "./timing.ts";

/** A cluster that can observe writes. `onWait` runs during each wait for a write. */
function watched(onWait: (cluster: FakeCluster) => void = () => {}) {
  const cluster = new FakeCluster(3);
  const waits: { nodes: readonly string[]; patience: WriteWait }[] = [];
  const untilWriting = async (nodes: readonly string[], patience: WriteWait): Promise<void> => {
    waits.push({ nodes, patience });
    onWait(cluster);
  };
  const processes = { ...cluster.processes, untilWriting };
  return { cluster: Object.assign(cluster, { processes }), waits };
}

test("tutorial: two faults out of three wait for a write on the target nodes", async () => {
  const { cluster, waits } = watched();
  for (let seed = 0; seed < 300; seed++)
    await awaitPendingWrites(cluster, ["n2"], random(seed, "test"));
  expect(waits.length).toBeGreaterThan(150);
  expect(waits.length).toBeLessThan(250);
  expect(new Set(waits.flatMap(({ nodes }) => nodes))).toEqual(new Set(["n2"]));
  expect(waits.some(({ patience }) => patience.lagMs < 0.1)).toBe(true);
  expect(waits.some(({ patience }) => patience.lagMs > 0.1)).toBe(true);
});

test("there is no wait without target nodes, or if writes cannot be observed", async () => {
  const { cluster, waits } = watched();
  for (let seed = 0; seed < 20; seed++) {
    await awaitPendingWrites(cluster, [], random(seed, "test"));
    await awaitPendingWrites(new FakeCluster(3), ["n1"], random(seed, "test"));
  }
  expect(waits).toEqual([]);
  expect(await awaitLeaders(new FakeCluster(3), random(1, "test"))).toEqual([]);
});

test("without a leader, the fault waits a limited time for the next one", async () => {
  const { cluster, waits } = watched((one) => one.elect("n3"));
  expect(await awaitLeaders(cluster, random(1, "test"))).toEqual(["n3"]);
  expect(await awaitLeaders(cluster, random(1, "test"))).toEqual(["n3"]);
  expect(waits.map(({ nodes }) => nodes)).toEqual([["n1", "n2", "n3"]]);
  const lost = watched();
  expect(await awaitLeaders(lost.cluster, random(1, "test"))).toEqual([]);
  expect(lost.waits.length).toBeGreaterThan(1);
});
