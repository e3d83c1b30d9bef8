import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import path from "node:path";
import { noteOp } from "../harness/core/history/notes.ts";
import { createRealClock } from "../harness/core/time/real-clock.ts";
import { sleep } from "../harness/core/time/waiting.ts";
import { createLocalCluster } from "../harness/drivers/local/local-cluster.ts";
import { compiledEntry } from "../harness/node/compiled-entry.ts";
import { MessageRecorder } from "../harness/run/message-recorder.ts";

/**
 * Measures how many messages per second the local driver routes between child processes while it records them for the
 * report, with and without link latency. The baseline connects the same processes with plain pipes.
 */

const NODES = ["n1", "n2", "n3"];
const WARM_UP_MS = 1_000;
const MEASURED_MS = 4_000;
const TARGET_PER_SECOND = 500_000;

const clock = createRealClock();
const flood = compiledEntry("bench/fixtures/flood-main.js");
const plain = await measurePipes();
const clean = await measureRouter(0);
const delayed = await measureRouter(1);
const cores = availableParallelism();
const share = Math.round((100 * clean.perSecond) / plain.perSecond);
process.stdout.write(
  `${JSON.stringify({ bench: "router", nodes: NODES.length, cores, targetPerSecond: TARGET_PER_SECOND, plain, clean, delayed })}\n` +
    `local router: ${clean.perSecond} messages/s on clean links (${share} % of plain pipes, ${plain.perSecond}), ${delayed.perSecond} at 1 ms latency; ` +
    `${clean.perCpuSecond} per CPU second of the router; target ${TARGET_PER_SECOND}\n`,
);

/** Messages per wall-clock second, and per CPU second of this process, which depends less on machine load. */
interface Rate {
  readonly perSecond: number;
  readonly perCpuSecond: number;
}

/** Pipes the output of each process into the next one. */
async function measurePipes(): Promise<Rate> {
  const children = NODES.map(() =>
    spawn(process.execPath, [flood], { stdio: ["pipe", "pipe", "inherit"] }),
  );
  let bytes = 0;
  let newest: Buffer = Buffer.from("\n");
  for (const [at, { stdin, stdout }] of children.entries()) {
    const body = { type: "init", msg_id: 1, node_id: NODES[at], node_ids: NODES };
    // At shutdown, a write can fail because the reader has already been killed.
    stdin.on("error", () => {});
    stdin.write(`${JSON.stringify({ src: "c1", dest: NODES[at], body })}\n`);
    stdout.on("data", (chunk: Buffer) => {
      bytes += chunk.length;
      // A chunk of this size contains at least one complete line.
      if (chunk.length > 1_000) newest = chunk;
      children[(at + 1) % children.length]?.stdin.write(chunk);
    });
  }
  // All lines are equally long.
  const lineBytes = (): number =>
    newest.indexOf("\n", newest.indexOf("\n") + 1) - newest.indexOf("\n");
  const rate = await rateOf(() => bytes / lineBytes());
  for (const child of children) child.kill("SIGKILL");
  return rate;
}

async function measureRouter(latencyMs: number): Promise<Rate> {
  const dataRoot = mkdtempSync(path.join(tmpdir(), "faultline-bench-"));
  const recorder = new MessageRecorder({ clock, nodes: NODES, services: [] });
  const cluster = createLocalCluster({
    nodes: NODES,
    command: { file: process.execPath, args: [flood] },
    dataRoot,
    seed: 1,
    clock,
    observer: recorder,
    linkConditions: {
      latency: { kind: "exponential", meanMs: latencyMs },
      lossPpm: 0,
      duplicatePpm: 0,
      reorderPpm: 0,
    },
  });
  try {
    await cluster.start();
    recorder.onOp({ index: 0, time: 0, ...noteOp({ note: "began", realtimeMs: 0 }) });
    return await rateOf(() => cluster.messageCounts()?.delivered ?? 0);
  } finally {
    await cluster.stop();
    rmSync(dataRoot, { recursive: true });
  }
}

/** Measures how fast `count` grows, after a warm-up. */
async function rateOf(count: () => number): Promise<Rate> {
  await sleep(clock, WARM_UP_MS);
  const before = count();
  const startNs = clock.now();
  const startCpu = process.cpuUsage();
  await sleep(clock, MEASURED_MS);
  const { system, user } = process.cpuUsage(startCpu);
  const grown = count() - before;
  return {
    perSecond: Math.round((grown * 1e9) / (clock.now() - startNs)),
    perCpuSecond: Math.round((grown * 1e6) / (user + system)),
  };
}
