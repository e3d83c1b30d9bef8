import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { mariadb, nats, postgresql, redis } from "../../harness/api/servers.ts";
import { withCluster } from "../../harness/api/with-cluster.ts";
import { defineSystem } from "../../harness/system/define-system.ts";
import { connectTo, managerOf } from "./nats/connection.ts";
import { acceptsWrites } from "./postgresql/connection.ts";

const out = mkdtempSync(join(tmpdir(), "faultline-roles-"));
afterAll(() => rmSync(out, { recursive: true }));

test.each([
  ["postgresql", postgresql, 1, acceptsWrites],
  ["redis", redis, 2, redis.definition.isLeader],
  ["mariadb", mariadb, 1],
])(
  "when the probe of a %s role succeeds, the server passes its usual readiness check",
  async (_, server, count, isLeader = undefined) => {
    const roles = { db: server.role({ count }) };
    const system = defineSystem({ name: "app", roles, sharesNetwork: true });
    await withCluster({ system, on: "local", out }, async ({ nodes }) => {
      for (const node of nodes) expect(await server.definition.ready(node)).toBeTruthy();
      if (isLeader)
        expect(await Promise.all(nodes.map(isLeader))).toEqual(nodes.map((_, at) => at === 0));
    });
    expect.assertions(count + (isLeader ? 1 : 0));
  },
);

function withNatsRole(options, use) {
  const roles = { db: nats.role({ count: 3, ...options }) };
  const system = defineSystem({ name: "app", roles, sharesNetwork: true });
  return withCluster({ system, on: "local", out }, use);
}

test("a nats role with one node accepts a bucket", async () => {
  await withNatsRole({ count: 1 }, async ({ nodes }) => {
    expect(await answerOf(() => nats.definition.ready(nodes[0]))).toBe(true);
  });
  expect.assertions(1);
});

test("a nats role accepts a replicated bucket at once, even if one node started late", async () => {
  const command = (node) => {
    const script = `sleep ${node.name === "db3" ? 2 : 0}; exec "$@"`;
    return ["sh", "-c", script, "sh", ...nats.definition.command(node)];
  };
  await withNatsRole({ command }, async ({ nodes }) => {
    for (const node of nodes) expect(await answerOf(() => nats.definition.ready(node))).toBe(true);
    const connection = await answerOf(() => connectTo(nodes[0]));
    const { streams } = await managerOf(connection);
    const names = await answerOf(() => streams.names().next()).finally(() => connection.close());
    expect(names).toEqual(["KV_faultline"]);
  });
});

test.each([
  ["no JetStream", ({ host, port }) => ["nats-server", "-a", host, "-p", String(port)]],
  ["a token", (node) => [...nats.definition.command(node), "--auth", "secret"]],
])("a nats role with %s and its own probe starts", async (_, command) => {
  const ready = nats.definition.runningVersion;
  await withNatsRole({ command, ready }, ({ nodes }) => expect(nodes).toHaveLength(3));
  expect.assertions(1);
});

/** A new bucket's election can outlast a request, so a timeout is no answer. A refusal fails the test. */
async function answerOf(request) {
  for (let attempt = 1; ; attempt++) {
    try {
      return await request();
    } catch (thrown) {
      if (thrown.message !== "timeout" || attempt === 60) throw thrown;
    }
  }
}
