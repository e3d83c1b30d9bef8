import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, expect, it } from "vitest";
import { createRealClock } from "../../../core/time/real-clock.ts";
import { createDockerCluster } from "../docker-cluster.ts";
import { dockerForTests } from "../testing/docker-for-tests.ts";

/**
 * Does two things in a broken and in a correct way, as a user other than root. At each start, it replaces a file, with
 * the sync after or before the rename. It appends to a log, and responds before or after the sync.
 */
const PROGRAM = `
  const fs = require("node:fs");
  process.setuid(1234);
  process.chdir("/data");
  const read = (file) => (fs.existsSync(file) ? fs.readFileSync(file, "utf8") : "kept");
  for (const way of ["broken", "correct"]) {
    fs.writeFileSync("new", read(way + ".state"), { flush: way === "correct" });
    fs.renameSync("new", way + ".state");
    for (const file of [way + ".state", "."]) fs.fsyncSync(fs.openSync(file));
  }
  require("node:http").createServer(({ url }, response) => {
    const [, f, name, text] = url.split("/");
    if (f !== "append") return response.end(f === "read" ? read(name) : "");
    const fd = fs.openSync(name + "-1.log", "a");
    fs.writeSync(fd, text + ",");
    fs.fdatasync(fd, () => response.end());
    if (name === "broken") response.end();
  }).listen(8080);`;

let cluster = null;
let url = "";
const ask = async (path, signal) => (await fetch(`${url}/${path}`, { signal })).text();
const crashAt = (point, rest) =>
  cluster.nodeFaults.inject("n1", {
    kind: "crash-point",
    points: [{ nth: 1, ...point }],
    withinMs: 30_000,
    ...rest,
  });
const siteOf = (call, file) => cluster.ioSites().find((it) => it.call === call && it.file === file);

beforeAll(async () => {
  const { daemon, image } = await dockerForTests();
  const server = {
    kind: "server",
    image,
    command: () => ["node", "-e", PROGRAM],
    ports: { client: 8080 },
    async ready(endpoint) {
      url = endpoint.url;
      return (await fetch(url)).ok;
    },
    client: { open: () => ({}) },
    dataFolder: "/data",
  };
  const dataRoot = mkdtempSync(join(tmpdir(), "faultline-sites-"));
  const clock = createRealClock();
  cluster = createDockerCluster({
    daemon,
    image,
    nodes: ["n1"],
    dataRoot,
    seed: 1,
    clock,
    server,
    watchesIo: true,
  });
  await cluster.start();
});
afterAll(() => cluster.stop());

async function leftByCrashAtRename(by, file) {
  const earlier = siteOf("rename", file).crashes;
  await cluster.processes.kill("n1");
  expect(await crashAt({ at: "after-rename", file }, { by, startsNode: true })).toMatchObject({
    holds: true,
    evidence: { call: `rename("/data/new", "/data/${file}")` },
  });
  await cluster.processes.restart("n1");
  expect(siteOf("rename", file)).toMatchObject({
    nodes: ["n1"],
    calls: { firstStart: 1 },
    crashes: earlier + 1,
  });
  return ask(`read/${file}`);
}

it.each([
  ["kill", "broken"],
  ["power-loss", "correct"],
])("a %s at the %s rename of a start keeps the data", async (by, way) => {
  expect(await leftByCrashAtRename(by, `${way}.state`)).toBe("kept");
});

it("a power loss at the broken rename of a start leaves an empty file", async () => {
  let left = "kept";
  // A sync(2) by any program on this machine saves the data. The crash has then tested nothing.
  for (let crashes = 0; left === "kept" && crashes < 5; crashes++)
    left = await leftByCrashAtRename("power-loss", "broken.state");
  expect(left).toBe("");
});

it.each([
  ["broken", "before-fsync", "fewer"],
  ["correct", "before-fsync", "the same"],
  ["correct", "after-fsync", "more"],
])(
  "the %s log, stalled %s, has these entries compared with the acknowledged ones: %s",
  async (way, at, expected) => {
    const crashed = new AbortController();
    const file = `${way}-*.log`;
    const crash = crashAt({ at, file, nth: 3 }, { stallMs: 1_000 }).finally(() => crashed.abort());
    let acknowledged = 0;
    while ((await ask(`append/${way}/${at}`, crashed.signal).catch(() => null)) !== null)
      acknowledged++;
    expect(await crash).toMatchObject({ holds: true, evidence: { site: { call: "fsync", file } } });
    await cluster.processes.restart("n1");
    const stored = (await ask(`read/${way}-1.log`)).split(at).length - 1;
    expect(["fewer", "the same", "more"][1 + Math.sign(stored - acknowledged)]).toBe(expected);
    expect(siteOf("fsync", file).calls.running).toBeGreaterThanOrEqual(3);
  },
);

it("holds the syncs of a slow disk until the heal, also after a restart", async () => {
  const { nodeFaults, processes } = cluster;
  let slow: unknown;
  void nodeFaults.inject("n1", { kind: "disk-slow", delayMs: 3_600_000 }).then((it) => {
    slow = it;
  });
  await expect
    .poll(() => ask("append/broken/slow").then(() => slow), { timeout: 20_000 })
    .toMatchObject({ holds: true });
  await processes.kill("n1");
  await processes.restart("n1");
  const synced = ask("append/correct/slow");
  expect(await Promise.race([synced, sleep(300, "waiting")])).toBe("waiting");
  expect((await nodeFaults.heal("n1", "disk-slow")).holds).toBe(true);
  expect(await synced).toBe("");
});

it("leaves a server running that does not reach the site, and open to other faults", async () => {
  const { nodeFaults, processes } = cluster;
  await processes.kill("n1");
  const crash = await crashAt(
    { at: "before-fsync", file: "other" },
    { startsNode: true, withinMs: 1 },
  );
  expect(crash).toMatchObject({ holds: false, unsupported: expect.stringContaining("on other") });
  expect(
    (await nodeFaults.inject("n1", { kind: "clock", offsetMs: 1_000, driftPpm: 0 })).holds,
  ).toBe(true);
  expect([(await processes.pause("n1")).holds, (await processes.resume("n1")).holds]).toEqual([
    true,
    true,
  ]);
  expect(await ask("append/correct/last")).toBe("");
  expect(cluster.incidents()).toEqual([]);
});
