import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, test } from "vitest";
import { withCluster } from "../../../api/with-cluster.ts";
import { PERFECT_LINKS } from "../../../cluster/cluster.ts";
import { defineSystem } from "../../../system/define-system.ts";
import { callKv, deployKv } from "../testing/kv-workload.ts";
import { useSealedCluster } from "../testing/use-sealed-cluster.ts";

const sealed = useSealedCluster();

const systemIn = (namespace: string) =>
  defineSystem({
    name: "kv",
    existing: { kubernetes: { context: "admin", namespace, roles: { kv: "app=kv" } } },
    port: 8080,
    readyTimeout: 60,
    client: { open: () => ({}) },
  });
const out = mkdtempSync(path.join(tmpdir(), "faultline-kubernetes-"));

test("a partition stays in force when a pod is replaced, and exposes a stale read", async () => {
  const { kubectl } = sealed();
  await deployKv(sealed(), { namespace: "shop", replicas: 2, hasBug: true });
  const system = systemIn("shop");
  const primaryAddress = () => kubectl(["get", "-nshop", "pod/kv-0", "-ojsonpath={.status.podIP}"]);
  const before = await primaryAddress();

  const result = await withCluster({ system, out }, async (cluster) => {
    const [primary, follower] = cluster.nodes.map(({ url }) => url);
    const write = (value) => callKv(primary, { f: "write", key: "x", value });
    const read = () => callKv(follower, { f: "read", key: "x" });
    await cluster.record("write", 1, () => write(1));
    await expect.poll(read).toBe(1);

    await cluster.partition(["kv1"], ["kv2"]);
    await cluster.kill("kv1");
    await cluster.heal("kill");
    expect(await primaryAddress()).not.toBe(before);
    await cluster.record("write", 2, () => write(2));
    expect(await cluster.record("read", null, read)).toBe(1);

    await cluster.heal();
    await expect.poll(read).toBe(2);
  });

  expect(result.valid, result.summary).toBe(false);
  expect(result.verdict.incidents).toEqual([]);
  const { evidence } = result.history.ops.findLast(({ f }) => f === "stop-partition").value;
  expect(evidence.droppedTraffic).toBeGreaterThan(0);
  expect(evidence.reapplied.at(-1)).toMatchObject({ node: "kv1", links: { blocked: 2 } });
});

test("one-way partitions and packet faults hold for connections through a Service", async () => {
  await deployKv(sealed(), {
    namespace: "mesh",
    replicas: 2,
    hasBug: false,
    service: "10.92.0.10",
  });

  const result = await withCluster({ system: systemIn("mesh"), out }, async (cluster) => {
    const [primary, follower] = cluster.nodes.map(({ url }) => url);
    const forward = (value) =>
      callKv(follower, { f: "write", key: "x", value }).catch(() => "no response");
    const read = () => callKv(primary, { f: "read", key: "x" });
    await expect.poll(() => forward(1)).toBe(1);

    // The follower opens the connections, and does not receive the primary's responses.
    await cluster.inject("partition", { grudge: { kv2: ["kv1"] } });
    await expect.poll(async () => [await forward(2), await read()]).toEqual(["no response", 2]);
    expect(await forward(2)).toBe("no response");
    await cluster.heal();
    await expect.poll(() => forward(3)).toBe(3);

    await cluster.inject("partition", { grudge: { kv1: ["kv2"] } });
    expect([await forward(4), await read()]).toEqual(["no response", 3]);
    await cluster.heal();
    await expect.poll(() => forward(5)).toBe(5);

    // The follower waits only 500 ms for a response.
    const conditions = { ...PERFECT_LINKS, latency: { kind: "constant", meanMs: 600 } };
    await cluster.inject("packet", { disturbances: { kv2: { kind: "packet", conditions } } });
    expect(await forward(6)).toBe("no response");
  });

  const records = result.history.ops.flatMap(({ value }) =>
    value?.outcome === "installed" ? value : [],
  );
  const services = { probes: 18, leaks: [] };
  expect(records).toMatchObject([
    { evidence: { services }, gaps: [expect.stringContaining("load balancer")] },
    { evidence: { services } },
    { fault: "packet" },
  ]);
  expect(JSON.stringify(records[2].evidence)).toContain("throughServices");
});
