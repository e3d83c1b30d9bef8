import { spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { Agent } from "node:http";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import Dockerode from "dockerode";
import { afterAll, afterEach, describe, expect, it } from "vitest";
import type { Cluster } from "../../cluster/cluster.ts";
import { FaultlineError } from "../../core/errors.ts";
import { createRealClock } from "../../core/time/real-clock.ts";
import { compiledEntry } from "../../node/compiled-entry.ts";
import { createDockerCluster } from "./docker-cluster.ts";
import { labelsOf } from "./labels.ts";
import { createNetwork } from "./network.ts";
import type { ProgramsInContainers } from "./options.ts";
import { listRunObjects, removeRunObjects } from "./removal.ts";
import { healDaemon, sweepDeadRuns } from "./sweep.ts";
import { type DockerForTests, dockerForTests } from "./testing/docker-for-tests.ts";

const PATIENT_MS = 60_000;
/** The time that the reaper gets to finish. */
const REAPED_MS = 60_000;

const root = mkdtempSync(path.join(tmpdir(), "faultline-docker-failures-"));
afterAll(() => rmSync(root, { recursive: true }));
const docker = await dockerForTests();
const clusters: Cluster[] = [];
afterEach(async () => {
  await Promise.all(clusters.splice(0).map((cluster) => cluster.stop()));
});

describe("docker failures", () => {
  it("keeps a CPU limit while Docker refuses memory limits, and reports a node that exits as down", async () => {
    const cluster = create();
    await cluster.start();
    const { nodeFaults, processes } = cluster;
    const cpu = { kind: "cpu", percent: 20 };
    const [, limited, , racing] = await Promise.all([
      nodeFaults.inject("n1", { kind: "memory", megabytes: 16 }),
      nodeFaults.inject("n1", cpu),
      processes.kill("n2"),
      nodeFaults.inject("n2", cpu),
    ]);
    for (const { evidence, holds } of [limited, racing])
      expect(holds || evidence.state === "down", JSON.stringify(evidence)).toBe(true);
  });

  describeStarts(docker);
  describeConcurrentRuns(docker);
  describeDeadControllers(docker);
  describeLostDaemon(docker);
  describeNetworks(docker);
});

function describeStarts({ daemon }: DockerForTests): void {
  it("leaves no Docker resources after a run", async () => {
    const cluster = create();
    await cluster.start();
    const [run] = await ownRuns(daemon.docker);
    expect(run?.containers.length).toBeGreaterThanOrEqual(4);
    expect(run?.networks).toHaveLength(1);
    await cluster.stop();
    await expectNothingLeft(daemon.docker);
  });

  it("reports a missing image with the command that fixes it, and leaves nothing behind", async () => {
    const error = await failureOf(create({ image: "faultline-no-such-image:1" }).start());
    expect(error.exitCode).toBe(255);
    expect(error.message).toContain("No such image: faultline-no-such-image:1");
    expect(error.hint).toContain("faultline doctor --fix");
    await expectNothingLeft(daemon.docker);
  });

  it("reports a node that exits during startup, and keeps its output", async () => {
    const cluster = create({ entry: "no/such/program.js" });
    const error = await failureOf(cluster.start());
    expect(error.exitCode).toBe(255);
    expect(error.message).toMatch(/n\d did not start: it exited with status 1\./);
    expect(error.message).toContain("Cannot find module");
    // The first node to exit stops the others, possibly before they print anything.
    const [node] = error.message.match(/n\d(?= did not start)/);
    const log = readFileSync(path.join(root, `${created}`, node, "stderr.log"), "utf8");
    expect(log).toContain("Cannot find module");
    await expectNothingLeft(daemon.docker);
  });

  it("reports a node that does not respond to init in time", async () => {
    const error = await failureOf(create({ initTimeoutMs: 1 }).start());
    expect(error.message).toContain("did not respond to 'init' within 1 ms");
    await expectNothingLeft(daemon.docker);
  });

  it("can be stopped while it starts", async () => {
    const cluster = create();
    const start = failureOf(cluster.start());
    await cluster.stop();
    expect((await start).message).toContain("cluster was stopped");
    await expectNothingLeft(daemon.docker);
  });

  it("reports a container that was removed externally, and can restart the node", async () => {
    const cluster = create();
    await cluster.start();
    const reported = new Promise((resolve) => cluster.onIncident(resolve));
    const filters = { name: ["-n1$"] };
    const own = (await ownRuns(daemon.docker)).flatMap(({ containers }) => containers);
    const [victim] = (await daemon.docker.listContainers({ filters })).filter(({ Id }) =>
      own.includes(Id),
    );
    await daemon.docker.getContainer(victim?.Id ?? "").remove({ force: true });
    expect(await reported).toMatchObject({ node: "n1", kind: "exited" });
    expect((await cluster.processes.restart("n1")).holds).toBe(true);
  });
}

function describeConcurrentRuns({ daemon }: DockerForTests): void {
  it("runs alongside another cluster, and a sweep touches neither", async () => {
    const [left, right] = [create(), create()];
    await Promise.all([left.start(), right.start()]);
    await left.network.partition(new Map([["n1", new Set(["n2"])]]));
    const session = right.openSession();
    const requested = await session.call("n2", { type: "ask", to: "n1" }, PATIENT_MS);
    expect(requested.type).toBe("ask_ok");
    const runs = (await ownRuns(daemon.docker)).map(({ runId }) => runId);
    expect(runs).toHaveLength(2);
    const { runs: swept, spared } = await sweepDeadRuns(daemon);
    expect(swept.filter((run) => runs.includes(run))).toEqual([]);
    expect(spared).toEqual(expect.arrayContaining(runs));
    await left.stop();
    expect((await session.call("n1", { type: "echo" }, PATIENT_MS)).type).toBe("echo_ok");
  });
}

function describeDeadControllers({ daemon, image }: DockerForTests): void {
  it.each([
    ["while its nodes are running, paused and frozen", []],
    ["while its nodes start", ["early"]],
  ])("removes all resources of a controller that gets SIGKILL %s", async (_, args) => {
    const entry = compiledEntry("harness/drivers/docker/fixtures/controller-main.js");
    const controller = spawn(process.execPath, [entry, image, path.join(root, "dead"), ...args], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    const pid = controller.pid ?? 0;
    await new Promise((resolve) => controller.stdout.once("data", resolve));
    await until(PATIENT_MS, async () => (await ownRuns(daemon.docker, pid)).length > 0);
    controller.kill("SIGKILL");
    expect(await until(REAPED_MS, () => isQuiet(daemon.docker, pid))).toBe(true);
  });

  it("sweeps up after a dead controller whose reaper also died", async () => {
    const runId = `dead${process.pid}`;
    const Labels = { ...labelsOf(runId), "faultline.started": "1" };
    await daemon.docker.createNetwork({ Name: `faultline-${runId}`, Labels });
    await daemon.docker.createVolume({ Name: `faultline-${runId}-data`, Labels });
    await daemon.docker.createContainer({ Image: image, Labels });
    const report = await healDaemon(daemon);
    expect(report.runs).toContain(runId);
    expect(report.problems).toEqual([]);
    expect(await listRunObjects(daemon.docker, runId)).toEqual([]);
  });
}

function describeLostDaemon({ daemon }: DockerForTests): void {
  it("does not hang if the daemon disappears during a run, and says how to clean up", async () => {
    const { client, lose } = losableClient(daemon);
    const cluster = create({ daemon: { ...daemon, docker: client } });
    await cluster.start();
    const lost = new Promise((resolve) => cluster.onIncident(resolve));
    lose();
    expect(await lost).toMatchObject({ kind: "infrastructure" });
    const errors = await Promise.all([
      failureOf(cluster.processes.kill("n1")),
      failureOf(cluster.network.partition(new Map([["n1", new Set(["n2"])]]))),
    ]);
    expect(errors.map(({ exitCode }) => exitCode)).toEqual([255, 255]);
    expect(errors[0]?.hint).toContain("faultline heal");
    await cluster.stop();
    // The reaper has its own connection to the daemon, which is still running.
    expect(await until(REAPED_MS, () => isQuiet(daemon.docker, process.pid))).toBe(true);
  });
}

/** A Docker client whose connections can all be closed at once, after which it cannot reconnect. */
function losableClient({ endpoint }) {
  const socketPath = endpoint.replace("unix://", "");
  const open = new Set();
  let isLost = false;
  const agent = new Agent();
  agent.createConnection = (_, onConnection) => {
    if (isLost) return onConnection(new Error("connect ECONNREFUSED"));
    const socket = connect(socketPath);
    open.add(socket.once("close", () => open.delete(socket)));
    return socket;
  };
  const lose = () => {
    isLost = true;
    for (const socket of open) socket.destroy();
  };
  return { client: new Dockerode({ socketPath, agent }), lose };
}

function describeNetworks({ daemon }: DockerForTests): void {
  it("tries the next address range if one is in use, and reports when all are", async () => {
    const runId = `net${process.pid}`;
    const spec = { daemon, nodes: ["n1"], labels: labelsOf(runId) };
    const prefixes = ["10.251.77", "10.251.78"];
    try {
      const first = await createNetwork({ ...spec, name: `faultline-${runId}-a`, prefixes });
      const second = await createNetwork({ ...spec, name: `faultline-${runId}-b`, prefixes });
      expect([first.subnet, second.subnet]).toEqual(["10.251.77.0/24", "10.251.78.0/24"]);
      expect(second.addresses.get("n1")).toBe("10.251.78.10");
      const third = createNetwork({ ...spec, name: `faultline-${runId}-c`, prefixes });
      const error = await failureOf(third);
      expect(error.message).toContain("in use");
      expect(error.hint).toContain("docker network prune");
    } finally {
      for (const traces of await listRunObjects(daemon.docker, runId))
        await removeRunObjects(daemon.docker, traces);
    }
  });
}

let created = 0;

function create(options: Partial<ProgramsInContainers> = {}): Cluster {
  const cluster = createDockerCluster({
    ...docker,
    nodes: ["n1", "n2"],
    entry: "harness/node/fixtures/fixture-main.js",
    dataRoot: path.join(root, String(++created)),
    seed: 1,
    clock: createRealClock(),
    ...options,
  });
  clusters.push(cluster);
  return cluster;
}

/** The Docker resources of this process, or of controller `pid`. Other tests may share the daemon. */
async function ownRuns(daemon: Dockerode, pid = process.pid) {
  const runs = await listRunObjects(daemon);
  return runs.filter(({ labels }) => labels["faultline.pid"] === String(pid));
}

/** `stop` waits only a few seconds for a slow daemon, and leaves the rest of the cleanup to the reaper. */
function expectNothingLeft(daemon: Dockerode): Promise<void> {
  return expect.poll(() => ownRuns(daemon), { interval: 250, timeout: REAPED_MS }).toEqual([]);
}

/** Whether several consecutive checks find no resources. */
async function isQuiet(daemon: Dockerode, pid: number): Promise<boolean> {
  for (let look = 0; look < 5; look++) {
    if ((await ownRuns(daemon, pid)).length > 0) return false;
    await sleep(200);
  }
  return true;
}

async function until(timeoutMs: number, holds: () => Promise<boolean>): Promise<boolean> {
  const deadlineMs = performance.now() + timeoutMs;
  while (!(await holds())) {
    if (performance.now() > deadlineMs) return false;
    await sleep(50);
  }
  return true;
}

async function failureOf(work: Promise<unknown>): Promise<FaultlineError> {
  const thrown = await work.then(
    () => null,
    (reason: unknown) => reason,
  );
  if (!(thrown instanceof FaultlineError)) throw new Error(`no FaultlineError: ${thrown}`);
  return thrown;
}
