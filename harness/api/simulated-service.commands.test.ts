import { randomUUID } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { execaNode } from "execa";
import { afterAll, expect, test } from "vitest";
import { compiledEntry } from "../node/compiled-entry.ts";
import { writeProject } from "../simulator/nodejs/testing/run-programs.ts";
import { defineSystem, defineWorkload, hunt, replay, run } from "./index.ts";

const out = mkdtempSync(join(tmpdir(), "faultline-simulated-"));
const project = writeProject({
  "forgetful.ts": `
    import { createServer } from "node:http";
    const ids: string[] = [];
    createServer(({ method, url = "" }, response) => {
      if (method === "POST") ids.push(url.slice(1));
      response.end(JSON.stringify(ids));
    }).listen(Number(process.env.PORT));`,
  "spawning.mjs": 'import { spawn } from "node:child_process";\nspawn("true");',
  "faultline.config.mjs": `
    class Client { async read() { return null; } async write() {} }
    export default { systems: { spawning: { command: ["node", "spawning.mjs"], client: Client } } };`,
});
afterAll(() => {
  for (const folder of [out, project]) rmSync(folder, { recursive: true });
});

const faultline = (...args: string[]) =>
  execaNode(compiledEntry("harness/cli/main.js"), [...args, "--out", out], {
    nodeOptions: [],
    reject: false,
  });

const dates = new Set<string>();
const noteDate = (who: string) => dates.add(`${who} ${new Date().toISOString().slice(0, 10)}`);

const forgetful = defineSystem({
  name: "forgetful",
  command: ["node", join(project, "forgetful.ts")],
  ready: async ({ url }) => noteDate("ready") && (await fetch(url)).ok,
  isLeader: () => Boolean(noteDate("isLeader")),
  setup: async () => {
    await sleep(1_000);
    noteDate("setup");
  },
  client: class {
    constructor(readonly node) {}
    async remember(id) {
      noteDate("client");
      await (await fetch(`${this.node.url}/${id}`, { method: "POST" })).text();
    }
    async recall() {
      return (await fetch(this.node.url)).json();
    }
  },
});

const memories = defineWorkload({
  name: "memories",
  requests: { remember: () => randomUUID() },
  finalCheck: {
    request: "recall",
    *check(recalled, { operations }) {
      for (const { invoke, completion } of operations)
        if (
          invoke.f === "remember" &&
          completion?.type === "ok" &&
          !recalled.includes(invoke.value)
        )
          yield `${invoke.value} was forgotten`;
    },
  },
});

const values = { system: forgetful, workload: memories, nodeCount: 1, out };

test("a definition and a workload that are values run in virtual time, deterministically", async () => {
  const options = { on: "sim", seed: 1, rate: 10, timeLimit: 4, checkDeterminism: true } as const;
  const result = await run({
    ...values,
    ...options,
    nemesis: [{ fault: "pause", target: "leader" }],
    nemesisInterval: 1,
    failoverTimeout: 1,
  });
  expect(result.valid, result.reason).not.toBe(false);
  expect([...dates].toSorted()).toEqual(
    ["client", "isLeader", "ready", "setup"].map((who) => `${who} 2026-01-01`),
  );
});

test("a hunt of such values finds a bug with an aimed fault, shrinks it and replays it", async () => {
  const { now } = Date;
  const hunted = await hunt({ ...values, nemesis: [{ fault: "kill", target: "n1" }], seeds: 5 });
  expect(hunted.valid, hunted.summary).toBe(false);
  const { folder, reason } = hunted.finds[0];
  const { nodes, schedule } = JSON.parse(readFileSync(join(folder, "plan.json"), "utf8"));
  expect([nodes, schedule.faults.length]).toEqual([["n1"], 1]);
  expect(await replay(folder, { system: forgetful, workload: memories, out })).toMatchObject({
    valid: false,
    reason,
  });
  expect(Date.now).toBe(now);
  expect(await hunt({ ...values, nemesis: ["pause"], seeds: 3 })).toMatchObject({
    valid: true,
    seeds: 3,
  });
});

test("the command line finds a read that skips its write-back, and another process replays it", {
  tags: ["nightly"],
}, async () => {
  const config = fileURLToPath(
    new URL("../simulator/nodejs/fixtures/register/faultline.config.ts", import.meta.url),
  );
  const flags = [
    "--config",
    config,
    "--faults",
    "partition,pause,packet",
    "--seed",
    "25",
    "--no-shrink",
    "--jobs",
    "1",
  ];
  // The first seed finds it, unless a change of the simulator has moved the bug to a later one.
  const found = await faultline(
    "hunt",
    "register",
    ...flags,
    "--seeds",
    "100",
    "--set",
    "write-back=no",
  );
  expect(found.exitCode, found.stderr).toBe(1);
  const replayed = await faultline("replay", join(out, "latest"), "--json");
  expect(JSON.parse(replayed.stdout)).toMatchObject({
    valid: false,
    sameHash: true,
    sameFingerprint: true,
  });
  expect((await faultline("hunt", "register", ...flags, "--seeds", "1")).exitCode).toBe(0);
});

test("an escape ends a hunt with its line", async () => {
  const { exitCode, stderr } = await faultline(
    "hunt",
    "spawning",
    "--config",
    join(project, "faultline.config.mjs"),
    "--jobs",
    "1",
  );
  expect(exitCode).toBe(254);
  expect(stderr).toMatch(/used child_process\.spawn at \S*spawning\.mjs:2:1/);
});
