import { rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { defineSystem, httpClient, hunt, run } from "../../api/index.ts";
import { writeProject } from "../../simulator/nodejs/testing/run-programs.ts";

const folder = writeProject({
  "ids.cjs": `
    const { FLAW, NODE } = process.env;
    let count = 0;
    require("node:http").createServer((_, response) => {
      count++;
      if (FLAW === "udp") try { require("node:dgram").createSocket("udp4").send("x", 9, "n2"); } catch {}
      if (FLAW === "standbys" && NODE !== "n1") return response.writeHead(503).end();
      if (FLAW === "silent nodes" && NODE !== "n1") return;
      if (FLAW === "timeouts" && count % 4 !== 0) return;
      response.end(JSON.stringify(NODE + "-" + count));
    }).listen(3000);`,
});
afterAll(() => rmSync(folder, { recursive: true }));

test.each([
  ["standbys", true],
  ["udp", "unknown"],
  ["silent nodes", "unknown"],
  ["timeouts", "unknown"],
])("a run and a hunt of a system with %s are %s", async (FLAW, valid) => {
  const system = defineSystem({
    name: "ids",
    command: ["node", join(folder, "ids.cjs")],
    port: 3_000,
    count: 3,
    env: { FLAW },
    client: httpClient({ generate: () => ({ path: "/" }) }),
  });
  const options = {
    system,
    workload: "unique-ids",
    faults: "pause",
    rate: 10,
    seed: 1,
    out: join(folder, "out"),
  };
  const single = await run({ ...options, on: "sim", timeLimit: 12 });
  expect(single.valid, single.summary).toBe(valid);
  const hunted = await hunt({ ...options, seeds: 12 });
  expect(hunted.valid, hunted.summary).toBe(valid);
});
