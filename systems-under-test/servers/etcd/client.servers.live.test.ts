import { expect, onTestFinished, test } from "vitest";
import { temporaryOut } from "../../../harness/api/testing/run-ledger.ts";
import { withCluster } from "../../../harness/api/with-cluster.ts";
import { EtcdClient } from "./client.ts";
import { etcd } from "./system.ts";

function withClient(nodeCount, use) {
  const options = {
    system: etcd.with({ sharesNetwork: true }),
    nodeCount,
    on: "local",
    out: temporaryOut(),
  };
  return withCluster(options, (cluster) => {
    const client = new EtcdClient(cluster.nodes[0]);
    onTestFinished(() => client.close());
    return use(client, cluster);
  });
}

test("a replica is read without a quorum, and in several transactions", async () => {
  await withClient(3, async (client, { kill }) => {
    const values = { k0: 1, k127: 2, k128: [3] };
    for (const [key, value] of Object.entries(values)) await client.write(key, value);
    await kill("n2");
    await kill("n3");
    const keys = Array.from({ length: 130 }, (_, at) => `k${at}`);
    expect(await client.readReplica(keys)).toEqual(keys.map((key) => values[key] ?? null));
  });
});

test("a watch reports its start, the writes and deletes of its prefix, and a compaction", async () => {
  await withClient(1, async (client) => {
    const write = (values) => client.writeBatch(Object.entries(values), 1);
    const responses = [];
    const stream = await client.openWatchStream((response) => responses.push(response));
    // This value spans several HTTP/2 frames.
    const long = "x".repeat(40_000);
    const { revision } = await write({ a1: long, b1: "other" });
    stream.watch(1, "a", revision);
    await expect.poll(() => responses[0]).toEqual({ id: 1, created: revision });
    expect(await write({ a1: null, a2: null })).toEqual({
      revision: revision + 1,
      missing: ["a2"],
    });
    await expect
      .poll(() => responses.flatMap((it) => it.events ?? []))
      .toEqual([
        [revision, "a1", long],
        [revision + 1, "a1", null],
      ]);
    await client.compact(revision + 1);
    stream.watch(2, "a", revision);
    await expect.poll(() => responses).toContainEqual({ id: 2, compacted: revision + 1 });
  });
});
