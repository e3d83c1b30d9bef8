import { describe, expect, test } from "vitest";
import {
  expectStaleRead,
  listed,
  plan,
  right,
  storeProject,
  wrongHere,
} from "./testing/stale-store.ts";

describe("a store with stale replicas", () => {
  test("as processes: finds a stale read, and none when reads go to the primary", {
    tags: ["nightly"],
  }, async () => {
    const own = storeProject();
    expect((await own.faultline(...listed)).stdout).toMatch(/my-kv .*--on local or docker/);

    await expectStaleRead(own, wrongHere, "local");

    const fixed = await own.faultline(...right);
    expect(fixed.exitCode, `${fixed.stdout}${fixed.stderr}`).toBe(0);

    const planned = await own.faultline(...plan, "--json");
    expect(JSON.parse(planned.stdout).cells).toHaveLength(2);
  });
});

test("unsupported faults, names and drivers are rejected with a reason", async () => {
  const { faultline } = storeProject((config) =>
    config.replace("port: 8080", "sharesNetwork: true"),
  );
  const partitioned = await faultline("run", "my-kv", "--nemesis", "partition");
  expect(partitioned).toMatchObject({ exitCode: 254 });
  expect(partitioned.stderr).toMatch(/containers|docker/);
  expect((await faultline("run", "my-kw")).stderr).toContain("my-kv");
  const unbuilt = storeProject((config) => config.replace('"node"', '"./bin/server"'));
  const simulated = await unbuilt.faultline("run", "my-kv", "--on", "sim");
  expect(simulated).toMatchObject({ exitCode: 254 });
  expect(simulated.stderr).toContain("there is no program './bin/server'");
});

test("an invalid configuration is reported with field and value, and built-in systems are still listed", async () => {
  const broken = (from: string, to: string) => storeProject((config) => config.replace(from, to));
  const noProbe = broken("ready: async", 'ready: "/health", x: async');
  const { exitCode, stderr } = await noProbe.faultline(...wrongHere);
  expect(exitCode).toBe(254);
  expect(stderr).toMatch(/faultline.config.ts: .* my-kv: ready "\/health": expected a function/);
  const list = await noProbe.faultline(...listed);
  expect(list).toMatchObject({
    exitCode: 0,
    stderr: expect.stringContaining('ready "/health"'),
  });
  expect(list.stdout).toContain("raft-kv");
  const taken = await broken('name: "my-kv"', 'name: "raft-kv"').faultline("run", "mine");
  expect(taken.stderr).toContain("has the name of a built-in system");
});

test("a service that never becomes ready is reported with the result of its probe", async () => {
  const own = storeProject((config) =>
    config.replace("/health", "/values/none").replace("port: 8080", "readyTimeout: 5, port: 8080"),
  );
  const { exitCode, stderr } = await own.faultline(...wrongHere);
  expect(exitCode).toBe(255);
  expect(stderr).toContain("5 s");
  expect(stderr).toContain("false");
});
