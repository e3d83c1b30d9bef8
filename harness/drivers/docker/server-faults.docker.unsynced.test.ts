import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, expect, it, vi } from "vitest";
import { createRealClock } from "../../core/time/real-clock.ts";
import { createDockerCluster } from "./docker-cluster.ts";
import { dockerForTests } from "./testing/docker-for-tests.ts";

/** A third-party server that stores what it is sent, with or without a sync, and reports its time. */
const PROGRAM = `
  const fs = require("node:fs");
  require("node:http").createServer(({ url }, response) => {
    const [, f, text] = url.split("/");
    const flush = f === "sync";
    let answer = "ok";
    try {
      if (f === "time") answer = Date.now();
      // strace attaches to the other threads only when it has the main thread under control.
      else if (f === "traced") answer = [...new Set(fs.readdirSync("/proc/self/task").map((id) =>
        !fs.readFileSync("/proc/self/task/" + id + "/status", "utf8").includes("TracerPid:\\t0")))];
      else if (f === "read") answer = fs.readFileSync("/data/file", "utf8");
      else if (f === "alternate")
        for (const n of [1, 2, 3, 4, 5, 6]) fs[n % 2 ? "fsyncSync" : "fdatasyncSync"](fs.openSync("/data/" + n, "w"));
      else if (f === "replace") {
        fs.writeFileSync("/data/new", text);
        fs.renameSync("/data/new", "/data/file");
      } else if (f !== "") fs.writeFileSync("/data/file", text, { flush });
    } catch ({ code }) { answer = code; }
    response.end(String(answer));
  }).listen(8080);`;

let cluster = null;
let url = "";
const ask = async (path) => (await fetch(url + path)).text();

beforeAll(async () => {
  const { daemon, image } = await dockerForTests();
  const client = { open: () => ({}) };
  const ready = async (endpoint) => {
    url = `${endpoint.url}/`;
    return (await fetch(url)).ok;
  };
  const command = () => ["node", "-e", PROGRAM];
  const ports = { client: 8080 };
  cluster = createDockerCluster({
    daemon,
    image,
    nodes: ["n1"],
    dataRoot: mkdtempSync(join(tmpdir(), "faultline-server-")),
    seed: 1,
    clock: createRealClock(),
    server: { kind: "server", image, command, ports, ready, client, dataFolder: "/data" },
  });
  await cluster.start();
});
afterEach(() => cluster.processes.state("n1") === "down" && cluster.processes.restart("n1"));
afterAll(() => cluster.stop());

it("power loss discards unsynced writes, and is verified without the server's help", async () => {
  await ask("sync/kept");
  await ask("write/lost");
  expect(await ask("read")).toBe("lost");
  const { evidence, holds } = await cluster.processes.losePower("n1");
  expect({ holds, ...evidence.disk }).toMatchObject({ holds: true, witnessLost: true });
  expect((await cluster.processes.restart("n1")).holds).toBe(true);
  expect(await ask("read")).not.toBe("lost");
});

it("fills and frees the server's disk", async () => {
  expect((await cluster.nodeFaults.inject("n1", { kind: "disk-full" })).holds).toBe(true);
  expect(await ask(`sync/${"x".repeat(5_000)}`)).toBe("ENOSPC");
  expect((await cluster.nodeFaults.heal("n1", "disk-full")).holds).toBe(true);
  expect(await ask("sync/whole")).toBe("ok");
});

it("skews the server's clock, and the skew survives a restart", async () => {
  const aheadMs = async () => (await ask("time")) - Date.now();
  const clock = { kind: "clock", offsetMs: 3_600_000, driftPpm: 0 };
  expect((await cluster.nodeFaults.inject("n1", clock)).holds).toBe(true);
  expect((await aheadMs()) / 3_600_000).toBeCloseTo(1, 2);
  await cluster.processes.kill("n1");
  await cluster.processes.restart("n1");
  expect((await aheadMs()) / 3_600_000).toBeCloseTo(1, 2);
  expect((await cluster.nodeFaults.heal("n1", "clock")).holds).toBe(true);
  expect(Math.abs(await aheadMs())).toBeLessThan(60_000);
});

/** Repeats a request until the injection has a result, because the fault waits for the server's next call. */
async function during(injection, path) {
  let isDone = false;
  const result = injection.finally(() => (isDone = true));
  while (!isDone) await Promise.race([ask(path).catch(() => {}), result]).then(() => sleep(20));
  return result;
}

it.each([
  ["after-rename", ""],
  ["before-rename", "synced"],
])("a crash %s leaves the file with '%s'", async (at, left) => {
  await ask("sync/synced");
  const { restart } = cluster.processes;
  // Until strace has attached, a request must not replace the file.
  const crash = cluster.nodeFaults.inject("n1", {
    kind: "crash-point",
    points: [{ at, nth: 1 }],
    withinMs: 30_000,
  });
  await vi.waitUntil(async () => (await ask("traced")) === "true", { timeout: 30_000 });
  expect(await during(crash, "replace/unsynced")).toMatchObject({
    holds: true,
    evidence: { at, call: expect.stringMatching(/^rename.*"\/data\/new".*"\/data\/file".*\)$/) },
  });
  expect(cluster.processes.state("n1")).toBe("down");
  await restart("n1");
  expect(await ask("read")).toBe(left);
});

it.each([
  ["after-fsync", 2, /^fdatasync.*\/data\/2/],
  ["before-fsync", 5, /^fsync.*\/data\/5/],
])("%s with nth=%i counts fsync and fdatasync together", async (at, nth, call) => {
  const points = [{ at, nth }];
  const crash = cluster.nodeFaults.inject("n1", { kind: "crash-point", points, withinMs: 30_000 });
  await vi.waitUntil(async () => (await ask("traced")) === "true", { timeout: 30_000 });
  expect(await during(crash, "alternate")).toMatchObject({
    holds: true,
    evidence: { nth, call: expect.stringMatching(call) },
  });
});

it("leaves a server running that makes fewer calls than nth", async () => {
  const points = [{ at: "before-fsync", nth: 60_000 }];
  const crash = cluster.nodeFaults.inject("n1", { kind: "crash-point", points, withinMs: 500 });
  expect((await during(crash, "alternate")).holds).toBe(false);
  expect([await ask("traced"), await ask("alternate")]).toEqual(["false", "ok"]);
});

it("leaves a server running that does not reach its crash point", async () => {
  const crash = await cluster.nodeFaults.inject("n1", {
    kind: "crash-point",
    points: [{ at: "after-fsync", nth: 2 }],
    withinMs: 1,
  });
  expect(crash).toMatchObject({ holds: false, unsupported: expect.stringContaining("fsync call") });
  expect(await ask("traced")).toBe("false");
});

it.each([
  [{ kind: "disk-error", call: "fsync" }, "EIO"],
  [{ kind: "disk-slow", delayMs: 10 }, "ok"],
])("injects and heals %o", async (nodeFault, response) => {
  const { inject, heal } = cluster.nodeFaults;
  expect(await during(inject("n1", nodeFault), "sync/text")).toMatchObject({
    holds: true,
    evidence: { call: expect.stringContaining("</data/file>") },
  });
  expect(await ask("sync/text")).toBe(response);
  const { evidence, holds } = await heal("n1", nodeFault.kind);
  expect([holds, (evidence.lifted ?? evidence).calls >= 2]).toEqual([true, true]);
  expect("restart" in evidence).toBe(response === "EIO");
  expect([await ask("traced"), await ask("sync/text")]).toEqual(["false", "ok"]);
});

it("corrupts the server's files", async () => {
  await ask("sync/whole");
  const corruption = { kind: "bit-flip", bound: "found-out", seed: 1 };
  expect((await cluster.nodeFaults.inject("n1", { kind: "corruption", corruption })).holds).toBe(
    true,
  );
  await cluster.processes.restart("n1");
  expect(await ask("read")).not.toBe("whole");
});
