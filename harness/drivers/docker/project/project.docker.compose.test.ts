import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { defineSystem } from "../../../api/define-system.ts";
import { withCluster } from "../../../api/with-cluster.ts";
import { retryOnUnknown } from "../../../cli/testing/retry-on-unknown.ts";
import { dockerForTests } from "../testing/docker-for-tests.ts";
import { composeProject } from "./testing/compose-project.ts";

const { daemon, image } = await dockerForTests();
const service = (script, options = {}) => ({
  image,
  command: ["node", "--eval", script],
  ...options,
});

/** Talks to its peer in both networks, over TCP and UDP on a port that it does not declare, and counts what arrives. */
const PEER = `
  const heard = {};
  const count = (text) => { heard[text] = (heard[text] ?? 0) + 1; };
  net.createServer((socket) => socket.on("data", count).on("error", () => {})).listen(9000);
  const udp = dgram.createSocket("udp4", count);
  udp.bind(9000);
  setInterval(() => {
    for (const network of ["front", "back"]) {
      const host = process.env.PEER + "-" + network;
      udp.send("udp " + network, 9000, host, () => {});
      const socket = net.connect(9000, host).on("error", () => {}).end("tcp " + network);
      setTimeout(() => socket.destroy(), 500);
    }
  }, 100);
  http.createServer((_, response) => { console.log("asked"); response.end(JSON.stringify(heard)); }).listen(8080);`;

const PEERS_CONFIG = `
  import { defineConfig, defineSystem, defineWorkload } from "faultline";
  class Client {
    constructor(private readonly node: { url: string }) {}
    async heard() { return (await fetch(this.node.url)).json(); }
    async channels() { return Object.keys(await this.heard()).length; }
  }
  const finalCheck = { request: "channels", check: (count) => count === 4 };
  const workloads = [defineWorkload({ name: "heard", requests: { heard: () => null }, finalCheck })];
  const existing = { project: process.env.COMPOSE_PROJECT_NAME };
  const roles = { a: { client: Client }, b: { client: Client } };
  export default defineConfig({ systems: [defineSystem({ name: "peers", existing, roles, workloads })] });`;

test("a partition blocks both networks and an undeclared port", async () => {
  const peer = (own, PEER_NAME) =>
    service(PEER, {
      environment: { PEER: PEER_NAME },
      networks: { front: { aliases: [`${own}-front`] }, back: { aliases: [`${own}-back`] } },
    });
  const { compose, cwd, faultline } = composeProject({
    "docker-compose.yml": JSON.stringify({
      services: { a: peer("a", "b"), b: peer("b", "a") },
      networks: { front: {}, back: {} },
    }),
    "faultline.config.ts": PEERS_CONFIG,
  });
  await compose("up", "-d");
  await compose("run", "-d", "a", "sleep", "300");
  const args = [
    "--faults",
    "partition",
    "--fault-interval",
    "3",
    "--time-limit",
    "10",
    "--rate",
    "40",
  ];
  const { all, exitCode } = await retryOnUnknown(join(cwd, "results"), () =>
    faultline("run", "peers", ...args, "--seed", "1"),
  );
  expect(exitCode, all).toBe(0);

  const read = (file) => readFileSync(join(cwd, "results/latest", file), "utf8");
  const history = read("history.jsonl")
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  const start = history.findIndex(
    ({ f, value }) => f === "start-partition" && value?.outcome === "installed",
  );
  const stop = history.findIndex(({ f }, at) => at > start && f === "stop-partition");
  const during = history.slice(start, stop);
  for (const deaf of Object.keys(history[start].value.effect.grudge)) {
    const counts = (ops) =>
      ops
        .filter(({ f, node, type }) => f === "heard" && type === "ok" && node === deaf)
        .map(({ value }) => value);
    const [first, ...later] = counts(during);
    expect(later.at(-1)).toEqual(first);
    const end = counts(history).at(-1);
    expect(Object.keys(end).filter((channel) => end[channel] > (first[channel] ?? 0))).toHaveLength(
      4,
    );
  }
  const healed = history.find(
    ({ f, value }) => f === "stop-partition" && value?.outcome === "healed",
  );
  expect(healed.value.evidence.droppedTraffic).toBeGreaterThan(0);
  expect(read("nodes/a1/stderr.log")).toMatch(/^\S+ asked$/m);
  expect((await faultline("check", "results/latest")).exitCode).toBe(0);
});

test("services restart after what they depend on, and a restart policy is not an incident", async () => {
  const crash = 'process.on("SIGUSR2", () => process.exit(3)); setInterval(() => {}, 1000);';
  const api = `
    fetch("http://db:5000").then(() => console.log("connected"), () => console.log("no database"))
      .then(() => http.createServer((_, response) => response.end()).listen(8080));`;
  const { compose, cwd, name } = composeProject({
    "docker-compose.yml": JSON.stringify({
      services: {
        api: service(api, { ports: ["127.0.0.1::8080"], deploy: { replicas: 2 } }),
        db: service(
          "setTimeout(() => http.createServer((_, response) => response.end()).listen(5000), 1500)",
          { expose: ["5000"] },
        ),
        worker: service(`fs.writeFileSync("/tmp/work.log", "started"); ${crash}`, {
          restart: "always",
        }),
      },
    }),
  });
  await compose("up", "-d");
  const roles = {
    api: { count: 2, dependsOn: ["db"], client: class {} },
    db: {},
    worker: { logs: ["/tmp/work.log"] },
  };
  const system = defineSystem({ name: "shop", existing: { project: name }, roles });
  const worker = daemon.docker.getContainer((await compose("ps", "-q", "worker")).stdout);
  await withCluster({ system, seed: 1, out: cwd }, async ({ heal, kill, partition }) => {
    await (await worker.exec({ Cmd: ["kill", "-USR2", "1"] })).start({ Detach: true });
    const hasRestarted = async () => {
      const { RestartCount, State } = await worker.inspect();
      return RestartCount === 1 && !State.Restarting;
    };
    await expect.poll(hasRestarted, { timeout: 30_000 }).toBe(true);
    // Faultline polls Docker too, and refuses the partition until it has seen that the worker is up.
    await vi.waitFor(() => partition(["worker1"], ["api1", "api2", "db1"]), { timeout: 60_000 });
    await heal();
    await kill("api1", "api2", "db1");
    await heal();
  });
  const read = (file) => readFileSync(join(cwd, "latest", file), "utf8");
  expect(read("history.jsonl").match(/"outcome":"(?!skipped)\w+"/g)).toEqual(
    ["installed", "healed", "installed", "healed"].map((outcome) => `"outcome":"${outcome}"`),
  );
  expect(read("history.jsonl")).not.toContain("unexpectedly");
  for (const node of ["api1", "api2"])
    expect(read(`nodes/${node}/stderr.log`)).toMatch(/connected\n$/);
  expect(read("nodes/worker1/work.log")).toBe("started");

  const tooMany = system.with({ roles: { db: { count: 2 } } });
  await expect(withCluster({ system: tooMany, out: cwd }, () => {})).rejects.toMatchObject({
    hint: expect.stringContaining("--scale db=2"),
  });
});
