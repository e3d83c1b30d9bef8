import { rmSync } from "node:fs";
import { afterAll, expect, test } from "vitest";
import { defineSystem, defineWorkload, httpClient } from "../../api/index.ts";
import { writeProject } from "../../simulator/nodejs/testing/run-programs.ts";
import { simulate } from "../simulate.ts";
import { BASE_PLAN } from "../testing/base-plan.ts";

const folder = writeProject({
  "main.mjs": `
    import { stat } from "node:fs/promises";
    import { createServer } from "node:http";
    createServer(async (_, response) => {
      const startMs = performance.now();
      await stat(process.env.HOME);
      response.end(JSON.stringify(performance.now() - startMs));
    }).listen(3000);`,
});
afterAll(() => rmSync(folder, { recursive: true }));

const system = defineSystem({
  name: "timed",
  command: ["node", `${folder}/main.mjs`],
  port: 3000,
  client: httpClient({ put: () => ({ path: "/" }) }),
  workloads: [
    defineWorkload({
      name: "puts",
      requests: { put: (draw) => [draw.below(2 ** 30), draw.below(50), draw.below(50)] },
    }),
  ],
});

async function operationsWith(changes) {
  const plan = {
    ...BASE_PLAN,
    system: "timed",
    workload: "puts",
    settings: {},
    nodes: ["n1"],
    faults: [],
    rate: 40,
    timeLimitMs: 2_000,
    recoveryMs: 0,
    livenessMs: 0,
    ...changes,
  };
  return (await simulate(plan, { subject: { system } })).history.operations;
}

test("file system calls are slow only if the plan says so", async () => {
  const slowestMs = async (changes) =>
    Math.max(...(await operationsWith(changes)).map(({ completion }) => completion.value));
  expect(await slowestMs({})).toBeLessThan(0.25);
  const slow = await slowestMs({ diskLatencyMs: 20 });
  expect(slow).toBeGreaterThan(5);
  expect(slow).toBeLessThan(20.25);
});

test("a burst starts together on one key, and keeps the rate and the unique values", async () => {
  const invocations = (await operationsWith({ burstSize: 4 })).map(({ invoke }) => invoke);
  const distinct = (some, at) => new Set(some.map(({ value }) => value[at])).size;
  for (let at = 0; at + 4 <= invocations.length; at += 4) {
    const burst = invocations.slice(at, at + 4);
    expect(burst[3].time - burst[0].time).toBeLessThan(3e6);
    expect([distinct(burst, 0), distinct(burst, 1)]).toEqual([4, 1]);
    expect(distinct(burst, 2)).toBeGreaterThan(1);
  }
  expect(distinct(invocations, 1)).toBeGreaterThan(10);
  expect(invocations.length).toBeGreaterThan(55);
  expect(invocations.length).toBeLessThan(110);
});

test("clients slow down in the recovery period if the plan says so", async () => {
  const countsWith = async (changes) => {
    const operations = await operationsWith({ rate: 100, recoveryMs: 1_000, ...changes });
    const early = operations.filter(({ invoke }) => invoke.time < 1e9).length;
    return [early, operations.length - early];
  };
  const [[early, late], [sameEarly, fewer]] = [
    await countsWith({}),
    await countsWith({ recoveryRate: 20 }),
  ];
  expect(sameEarly).toBe(early);
  expect(late).toBeGreaterThan(80);
  expect(fewer).toBeGreaterThan(14);
  expect(fewer).toBeLessThan(28);
});
