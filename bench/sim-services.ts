import { createHash } from "node:crypto";
import { join } from "node:path";
import { type SimulatedRun, simulate } from "../harness/hunt/simulate.ts";
import { packageRoot } from "../harness/node/compiled-entry.ts";
import { planOf } from "../harness/run/plan/plan.ts";
import { runFlagsOf } from "../harness/run/plan/run-request.ts";
import { keepPatches, simCapabilities } from "../harness/simulator/simulator.ts";
import { findSystem } from "../harness/system/find-system.ts";
import { SYSTEMS } from "../systems-under-test/registry.ts";

/**
 * Measures the simulator on Node.js programs: an Express primary that copies each write to two Fastify backups.
 *
 *     node dist/bench/sim-services.js speed [RUNS]
 *     node --expose-gc dist/bench/sim-services.js repeat [RUNS]
 */
const [mode = "speed", given] = process.argv.slice(2);
const FIXTURE = "harness/simulator/nodejs/fixtures/replicated/faultline.config.ts";
const RATE = 30;
const RUN_SECONDS = 10;
const WARM_UP_RUNS = 10;
const RUNS_PER_LINE = 100;

const named = { system: "replicated", config: join(packageRoot(), FIXTURE) };
const system = await findSystem(named, SYSTEMS);
await keepPatches(system);
if (mode === "speed") await measureSpeed(Number(given ?? 20));
else if (mode === "repeat") await repeat(Number(given ?? 500));
else throw new Error(`Unknown mode '${mode}': use speed or repeat`);

function run(seed: number, options: object): Promise<SimulatedRun> {
  const flags = runFlagsOf({ ...named, ...options, on: "sim" });
  const plan = planOf(flags, seed, new Date(0), simCapabilities(system), system);
  return simulate(plan, { subject: { system } });
}

/** Counts only the virtual seconds with requests. CPU time includes starts, checkers and V8's background threads. */
async function measureSpeed(runs: number): Promise<void> {
  let seed = 0;
  for (const [name, count] of [
    ["first", WARM_UP_RUNS],
    ["next", runs],
  ] as const) {
    const before = process.cpuUsage();
    let operations = 0;
    for (let done = 0; done < count; done++) {
      const { history } = await run(++seed, {
        rate: RATE,
        timeLimit: RUN_SECONDS,
        faults: "none",
      });
      operations += history.operations.length;
    }
    const { system: kernel, user } = process.cpuUsage(before);
    const cpuMs = (user + kernel) / 1_000;
    const speed = ((1_000 * count * RUN_SECONDS) / cpuMs).toFixed(1);
    console.log(
      `${name} ${count} runs: ${speed} virtual seconds per CPU second, ${(cpuMs / operations).toFixed(2)} ms per request`,
    );
  }
}

/** Short runs with all faults. Compare the hashes between processes and versions of Node.js, and watch the memory. */
async function repeat(runs: number): Promise<void> {
  const hash = createHash("sha1");
  for (let seed = 1; seed <= runs; seed++) {
    const result = await run(seed, { rate: 8, timeLimit: 2, faults: "all", faultInterval: 0.5 });
    hash.update(result.hash);
    if (seed % RUNS_PER_LINE !== 0 && seed !== runs) continue;
    globalThis.gc?.();
    const { heapUsed, rss } = process.memoryUsage();
    const memory = `heap ${(heapUsed / 1e6).toFixed(0)} MB, resident ${(rss / 1e6).toFixed(0)} MB`;
    console.log(`${seed} runs: hash ${hash.copy().digest("hex").slice(0, 16)}, ${memory}`);
  }
}
