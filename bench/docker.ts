import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import type { Session } from "../harness/client/client.ts";
import {
  afterProbes,
  type Cluster,
  type Grudge,
  type Verification,
} from "../harness/cluster/cluster.ts";
import { createRealClock } from "../harness/core/time/real-clock.ts";
import { sleep } from "../harness/core/time/waiting.ts";
import { median } from "../harness/core/values/statistics.ts";
import { connectDaemon, type Daemon } from "../harness/drivers/docker/daemon.ts";
import { createDockerCluster } from "../harness/drivers/docker/docker-cluster.ts";
import { ensureImages } from "../harness/drivers/docker/images/images.ts";

/**
 * Measures a five-node raft-kv cluster in containers: the time from startup to the first client operation, the time to
 * inject and verify each fault, and the time to remove the cluster. The baseline is creating, starting, awaiting and
 * removing one bare container of the same image.
 */
const ROUNDS = Number(process.argv[2] ?? 3);
const NODES = ["n1", "n2", "n3", "n4", "n5"];
const PARTITION: Grudge = new Map([
  ["n1", new Set(["n3", "n4", "n5"])],
  ["n2", new Set(["n3", "n4", "n5"])],
]);
const CALL_TIMEOUT_MS = 1_000;
const RETRY_MS = 20;

const clock = createRealClock();
const figures = new Map<string, number[]>();
const daemon = await connectDaemon();
const { image } = await ensureImages({ daemon, onProgress: (line) => console.error(line) });
for (let round = 0; round < ROUNDS; round++) {
  await timed("bare container (baseline)", () => bareContainer(daemon));
  await oneCluster(round);
}
for (const [what, values] of figures) {
  const [middle, least, most] = [median(values) ?? 0, Math.min(...values), Math.max(...values)].map(
    Math.round,
  );
  console.log(`${what.padEnd(44)} median ${middle} ms (${least} to ${most})`);
}

async function oneCluster(round: number): Promise<void> {
  const dataRoot = mkdtempSync(`${tmpdir()}/faultline-bench-`);
  const entry = "systems-under-test/consensus/raft-kv/main.js";
  const cluster = createDockerCluster({
    daemon,
    image,
    nodes: NODES,
    entry,
    dataRoot,
    clock,
    seed: round,
  });
  try {
    await timed("start, until the first client operation", async () => {
      await timed("start, all nodes ready", () => cluster.start());
      await firstWrite(cluster.openSession());
    });
    await timeFault("partition, verified on every link", () =>
      cluster.network.partition(PARTITION),
    );
    await timeFault("heal, verified on every link", () => cluster.network.heal());
    await timeFault("kill", () => cluster.processes.kill("n1"));
    await timeFault("restart", () => cluster.processes.restart("n1"));
    await timeFault("power loss", () => cluster.processes.losePower("n2"));
    await cluster.processes.restart("n2");
    await timeFault("pause", () => cluster.processes.pause("n3"));
    await timeFault("resume", () => cluster.processes.resume("n3"));
    await clockJump(cluster);
  } finally {
    await timed("stop, everything removed", () => cluster.stop());
    rmSync(dataRoot, { recursive: true });
  }
}

async function clockJump({ nodeFaults }: Cluster): Promise<void> {
  const jump = { kind: "clock", offsetMs: 60_000, driftPpm: 0 } as const;
  await timeFault("clock jump", () => nodeFaults.inject("n4", jump));
  await nodeFaults.heal("n4", "clock");
}

/** Retries a write on each node in turn, until a leader is elected and commits it. */
async function firstWrite(session: Session): Promise<void> {
  for (let attempt = 0; ; attempt++) {
    const node = NODES[attempt % NODES.length] as string;
    const write = { type: "write", key: 1, value: attempt };
    const reply = await session.call(node, write, CALL_TIMEOUT_MS).catch(() => null);
    if (reply?.type === "write_ok") return;
    await sleep(clock, RETRY_MS);
  }
}

/** Times a fault. @throws Error if the fault was not verified, because its timing would be meaningless. */
async function timeFault(what: string, work: () => Promise<Verification>): Promise<void> {
  const { holds, evidence } = await timed(what, () => work().then(afterProbes));
  if (!holds) throw new Error(`${what}: the fault was not verified: ${JSON.stringify(evidence)}`);
}

async function bareContainer({ docker }: Daemon): Promise<void> {
  const container = await docker.createContainer({ Image: image, Cmd: ["true"] });
  await container.start();
  await container.wait();
  await container.remove();
}

async function timed<T>(what: string, work: () => Promise<T>): Promise<T> {
  const startNs = clock.now();
  const result = await work();
  const values = figures.get(what) ?? [];
  figures.set(what, [...values, (clock.now() - startNs) / 1e6]);
  return result;
}
