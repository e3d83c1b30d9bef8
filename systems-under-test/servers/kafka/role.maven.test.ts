import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Producer } from "@platformatic/kafka";
import { beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { withCluster } from "../../../harness/api/with-cluster.ts";
import { defineSystem } from "../../../harness/system/define-system.ts";
import { installDefaultVersion } from "../testing/run-configuration.ts";
import { KafkaClient } from "./client.ts";
import { kafka } from "./system.ts";

beforeAll(() => installDefaultVersion(kafka), 300_000);

const eventually = (step) => vi.waitFor(step, { timeout: 60_000, interval: 100 });

test("a Kafka role serves an ordinary producer, transactions and a consumer group", async () => {
  const out = mkdtempSync(join(tmpdir(), "faultline-kafka-"));
  onTestFinished(() => rmSync(out, { recursive: true }));
  const system = defineSystem({ name: "app", roles: { log: kafka.role() }, sharesNetwork: true });
  await withCluster({ system, on: "local", out }, async ({ nodes }) => {
    const [{ host, port }] = nodes;
    const producer = new Producer({ clientId: "app", bootstrapBrokers: [{ host, port }] });
    const messages = [{ topic: "key-a", value: Buffer.from('"plain"') }];
    await eventually(() => producer.send({ messages, autocreateTopics: true }));
    await producer.close();

    const client = new KafkaClient(nodes[0]);
    onTestFinished(() => client.close());
    for (const msg of ["aborted", "committed"])
      await eventually(async () => {
        await client.produce({ key: "a", msg, producer: "p", transaction: msg });
        await client.end_transaction({ transaction: msg, commit: msg === "committed" });
      });
    await eventually(async () => expect(await client.read("a")).toEqual(["plain", "committed"]));

    const joining = { generation: -1, keys: ["a"], offsets: {} };
    await eventually(async () => {
      const { generation } = await client.heartbeat({ ...joining, member: "first" });
      await client.heartbeat({ ...joining, member: "first", generation, offsets: { a: 1 } });
      const { assigned } = await client.heartbeat({ ...joining, member: "second" });
      expect(assigned).toEqual({ a: 1 });
    });

    await eventually(async () => {
      const views = await Promise.all(nodes.map(kafka.definition.isLeader));
      expect(views.filter(Boolean)).toHaveLength(1);
    });
  });
}, 240_000);
