import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { mariadb, nats, postgresql, redis } from "../../harness/api/servers.ts";
import { withCluster } from "../../harness/api/with-cluster.ts";
import { defineSystem } from "../../harness/system/define-system.ts";
import { acceptsWrites } from "./postgresql/connection.ts";

const out = mkdtempSync(join(tmpdir(), "faultline-roles-"));
afterAll(() => rmSync(out, { recursive: true }));

test.each([
  ["postgresql", postgresql, 1, acceptsWrites],
  ["redis", redis, 2, redis.definition.isLeader],
  ["mariadb", mariadb, 1],
  ["nats", nats, 3],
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
