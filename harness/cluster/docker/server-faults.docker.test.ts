import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { createRealClock } from "../../core/real-clock.ts";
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
      else if (f === "read") answer = fs.readFileSync("/data/file", "utf8");
      else if (f !== "") fs.writeFileSync("/data/file", text, { flush });
    } catch ({ code }) { answer = code; }
    response.end(String(answer));
  }).listen(8080);`;

let cluster = null;
let url = "";
const ask = async (path) => (await fetch(url + path)).text();

beforeAll(async () => {
  const { engine, image } = await dockerForTests();
  const client = { open: () => ({}) };
  const ready = async (endpoint) => {
    url = `${endpoint.url}/`;
    return (await fetch(url)).ok;
  };
  const command = () => ["node", "-e", PROGRAM];
  const ports = { client: 8080 };
  cluster = createDockerCluster({
    engine,
    image,
    nodes: ["n1"],
    dataRoot: mkdtempSync(join(tmpdir(), "faultline-server-")),
    seed: 1,
    clock: createRealClock(),
    server: { kind: "server", image, command, ports, ready, client, dataFolder: "/data" },
  });
  await cluster.start();
});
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
  expect((await cluster.disturbances.impose("n1", { kind: "disk-full" })).holds).toBe(true);
  expect(await ask(`sync/${"x".repeat(5_000)}`)).toBe("ENOSPC");
  expect((await cluster.disturbances.lift("n1", "disk-full")).holds).toBe(true);
  expect(await ask("sync/whole")).toBe("ok");
});

it("skews the server's clock, and the skew survives a restart", async () => {
  const aheadMs = async () => (await ask("time")) - Date.now();
  const clock = { kind: "clock", offsetMs: 3_600_000, driftPpm: 0 };
  expect((await cluster.disturbances.impose("n1", clock)).holds).toBe(true);
  expect((await aheadMs()) / 3_600_000).toBeCloseTo(1, 2);
  await cluster.processes.kill("n1");
  await cluster.processes.restart("n1");
  expect((await aheadMs()) / 3_600_000).toBeCloseTo(1, 2);
  expect((await cluster.disturbances.lift("n1", "clock")).holds).toBe(true);
  expect(Math.abs(await aheadMs())).toBeLessThan(60_000);
});

it("corrupts the server's files", async () => {
  await ask("sync/whole");
  const damage = { kind: "bit-flip", bound: "found-out", seed: 1 };
  expect((await cluster.processes.corrupt("n1", damage)).holds).toBe(true);
  await cluster.processes.restart("n1");
  expect(await ask("read")).not.toBe("whole");
});
