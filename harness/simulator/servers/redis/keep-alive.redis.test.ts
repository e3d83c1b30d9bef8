import { rmSync } from "node:fs";
import { join } from "node:path";
import { Redis } from "ioredis";
import { afterAll, expect, test } from "vitest";
import { redis } from "../../../api/servers.ts";
import { withCluster } from "../../../api/with-cluster.ts";
import { defineSystem } from "../../../system/define-system.ts";
import { writeProject } from "../../nodejs/testing/run-programs.ts";

const folder = writeProject({
  "main.mjs": `import { connect } from "node:net";
    setTimeout(() => connect(6379, "cache1").resume().write("CLIENT SETNAME idler\\r\\n"), 500);`,
});
afterAll(() => rmSync(folder, { recursive: true }));

const LIMIT_S = 700;
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

test.each([
  ["", null, 600],
  ["tcp-keepalive 60", null, 120],
  ["tcp-keepalive 60", 90, 180],
  ["tcp-keepalive 0", null, LIMIT_S],
  ["timeout 50", null, 50],
])(
  "with '%s' and CONFIG SET %s, a client without power stays for %d s",
  async (conf, set, seconds) => {
    const cache = redis.role({ files: { "redis.conf": conf } });
    const app = { command: ["node", join(folder, "main.mjs")], dependsOn: ["cache"] };
    const system = defineSystem({ name: "app", roles: { cache, app } });
    let waited = 0;
    await withCluster(
      { system, on: "sim", seed: 1, out: join(folder, "out") },
      async ({ inject }) => {
        const client = new Redis(6379, "cache1");
        if (set !== null) await client.config("SET", "tcp-keepalive", set);
        await sleep(1_000);
        await inject("power-loss", { nodes: ["app1"] });
        for (; waited < LIMIT_S && (await client.client("LIST")).includes("idler"); waited += 2)
          await sleep(2_000);
        client.disconnect();
      },
    );
    // The kernel's timers are late by a few percent.
    expect(waited / seconds).toBeCloseTo(1, 1);
  },
);
