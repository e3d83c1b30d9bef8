import { composeCheckers, overall } from "../harness/checkers/compose.ts";
import { stats } from "../harness/checkers/health/stats.ts";
import { PERFECT_LINKS } from "../harness/cluster/cluster.ts";
import type { History } from "../harness/core/history/history.ts";
import { deriveSeed, type Seed } from "../harness/core/random.ts";
import type { Validity } from "../harness/core/verdicts/verdict.ts";
import { stagger } from "../harness/generator/index.ts";
import { createNemeses } from "../harness/nemesis/packages.ts";
import { runPlan } from "../harness/run/runner/run.ts";
import { createSimCluster } from "../harness/simulator/cluster/sim-cluster.ts";
import { guardRealWorld } from "../harness/simulator/engine/real-world.ts";
import { runInVirtualTime } from "../harness/simulator/engine/virtual-time.ts";
import { eventLabel, World } from "../harness/simulator/engine/world.ts";
import type { SimNode } from "../harness/simulator/programs/sim-node.ts";
import { createRaftInvariants } from "../systems-under-test/consensus/raft-kv/invariants.ts";
import { RaftNode } from "../systems-under-test/consensus/raft-kv/raft-node.ts";
import { raftKv } from "../systems-under-test/consensus/raft-kv/system.ts";
import { register } from "../workloads/register/register.ts";

/**
 * Measures the simulator in CPU time: events per second for five-node Raft under faults (recording the history, and
 * checking invariants after every handler), checked runs of five virtual seconds, and memory over many runs. The
 * baseline is an empty world that executes the same number of no-op events.
 */
const NODES = ["n1", "n2", "n3", "n4", "n5"];
const FAULTS = ["partition", "kill", "pause", "power-loss", "packet", "clock"];
const RATE = 200;
const CONCURRENCY = 10;
const LONG_MS = 60_000;
const LONG_RUNS = 5;
const SHORT_MS = 5_000;
const SHORT_RUNS = Number(process.argv[2] ?? 200);
const MEGABYTE = 2 ** 20;

interface SimRun {
  readonly history: History;
  readonly eventCount: number;
  readonly hash: string;
}

// Warm up. V8 needs a second or two to optimize the hot code, which is negligible in a real `hunt`.
await manyEvents(LONG_RUNS);

const long = await timed(() => manyEvents(LONG_RUNS));
const bare = await timed(async () => countBareEvents(long.result.events));
const short = await timed(() => manySeeds(SHORT_RUNS));
const eventsPerSecond = perSecond(long.result.events, long.cpuMs);
const figures = {
  bench: "sim",
  nodes: NODES.length,
  rate: RATE,
  faults: FAULTS,
  ...long.result,
  eventsPerSecond,
  bareEventsPerSecond: perSecond(bare.result, bare.cpuMs),
  seeds: SHORT_RUNS,
  seedsPerSecond: perSecond(SHORT_RUNS, short.cpuMs),
  ...short.result,
};
process.stdout.write(
  `${JSON.stringify(figures)}\n` +
    `simulator: ${eventsPerSecond} events per CPU second (empty world: ${figures.bareEventsPerSecond}); ` +
    `${figures.seedsPerSecond} runs of ${SHORT_MS / 1_000} virtual seconds per CPU second\n`,
);

async function simulate(seed: Seed, timeLimitMs: number): Promise<SimRun> {
  const world = new World();
  const cluster = createSimCluster({
    world,
    nodes: NODES,
    seed: deriveSeed(seed, "cluster"),
    createProgram: raftKv.nodes.create,
    program: { bugs: new Set(), settings: {} },
    linkConditions: {
      ...PERFECT_LINKS,
      latency: { kind: "exponential", meanMs: 2 },
      lossPpm: 5_000,
    },
    observer: { onHandled: invariants() },
  });
  const options = {
    seed: deriveSeed(seed, "workload"),
    nodes: NODES,
    concurrency: CONCURRENCY,
    keyCount: 5,
    valueCount: null,
    callTimeoutMs: 1_000,
    settings: {},
  };
  const work = () =>
    runPlan({
      clock: world.clock,
      cluster,
      seed: deriveSeed(seed, "threads"),
      concurrency: CONCURRENCY,
      generator: stagger(deriveSeed(seed, "rate"), 1_000 / RATE, register.generator(options)),
      finalGenerator: register.finalGenerator(options),
      openClient: async (_, node) => register.openClient(cluster.openSession(), node, options),
      ...createNemeses({
        faults: FAULTS,
        cluster,
        seed: deriveSeed(seed, "nemesis"),
        intervalMs: 1_000,
      }),
      timeLimitMs,
      recoveryMs: timeLimitMs / 5,
      opTimeoutMs: 4_000,
      interrupt: new AbortController().signal,
      sink: () => {},
      onPhase: () => {},
      log: () => {},
    });
  const removeGuards = guardRealWorld();
  try {
    const history = await runInVirtualTime(world, work());
    return { history, eventCount: world.eventCount, hash: world.hash };
  } finally {
    removeGuards();
  }
}

/** Returns an observer that checks Raft's state invariants. */
function invariants(): (node: SimNode) => void {
  const raftInvariants = createRaftInvariants();
  return ({ id, program }) => {
    if (!(program instanceof RaftNode)) return;
    const message = raftInvariants.observe(id, program);
    if (message !== null) throw new Error(message);
  };
}

async function checkHistory(history: History): Promise<Validity> {
  const budget = { timeoutMs: 60_000, memoryMb: 1_024 };
  return overall(await composeCheckers([...register.checkers(null, {}), stats()], history, budget));
}

/** Simulates long runs without checking their histories. */
async function manyEvents(runs: number) {
  let events = 0;
  const hashes: string[] = [];
  for (let seed = 1; seed <= runs; seed++) {
    const { eventCount, hash } = await simulate(seed, LONG_MS);
    events += eventCount;
    hashes.push(hash);
  }
  return { events, hashes };
}

/** Simulates and checks short runs. Measures the heap after a garbage collection, 10% of the way in and at the end. */
async function manySeeds(count: number) {
  const verdicts = { valid: 0, invalid: 0, unknown: 0 };
  let heapAfterTenthMb = 0;
  for (let seed = 0; seed < count; seed++) {
    const valid = await checkHistory((await simulate(seed, SHORT_MS)).history);
    verdicts[valid === "unknown" ? "unknown" : valid ? "valid" : "invalid"]++;
    if (seed === Math.floor(count / 10)) heapAfterTenthMb = heapMb();
  }
  return { verdicts, heapAfterTenthMb, heapAtEndMb: heapMb() };
}

function heapMb(): number {
  globalThis.gc?.();
  return Math.round(process.memoryUsage().heapUsed / MEGABYTE);
}

function countBareEvents(count: number): number {
  const world = new World();
  const label = eventLabel("timer", "n1", "");
  const again = (): void => {
    if (world.eventCount < count) world.after(1_000, label, again);
  };
  for (let i = 0; i < NODES.length; i++) world.after(i, label, again);
  while (world.step());
  return world.eventCount;
}

async function timed<T>(work: () => Promise<T>): Promise<{ result: T; cpuMs: number }> {
  const before = process.cpuUsage();
  const result = await work();
  const { user, system } = process.cpuUsage(before);
  return { result, cpuMs: (user + system) / 1_000 };
}

function perSecond(count: number, cpuMs: number): number {
  return Math.round((1_000 * count) / cpuMs);
}
