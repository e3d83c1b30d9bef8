import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { observersOf } from "../harness/api/run.ts";
import { requestOf } from "../harness/api/run-options.ts";
import { resultOf } from "../harness/api/run-result.ts";
import type { Session } from "../harness/client/client.ts";
import type { Driver } from "../harness/cluster/driver.ts";
import { random } from "../harness/core/random.ts";
import type { Clock } from "../harness/core/time/clock.ts";
import type { Json } from "../harness/core/values/json.ts";
import { openSimDriver } from "../harness/drivers/sim-driver.ts";
import { runCase } from "../harness/hunt/run-case.ts";
import type { Body } from "../harness/node/message.ts";
import { caseOf } from "../harness/run/case.ts";
import { planOf } from "../harness/run/plan/plan.ts";
import { type Usage, usageOf } from "./support/usage.ts";

/**
 * Measures long runs of the register workload with 20 clients, partitions and kills. For each size, one process records
 * and checks a run within Node's default heap. Others then check the run folder (all checkers and the report) and the
 * history file alone. The baseline is a process that calls JSON.parse on each line. All figures include startup.
 *
 * The clients talk to registers in the same process, while the faults hit an idle simulated raft-kv. Replicating ten
 * million operations would take half an hour, and is not what this measures.
 *
 * Usage: `node dist/bench/long-run.js [--repeat 3] [--before OLD_BUILD/dist] [operations...]`.
 */
const RATE = 5_000;
const MAX_LATENCY_US = 2_000;
const KEY_DOES_NOT_EXIST = 20;
const PRECONDITION_FAILED = 22;

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    before: { type: "string" },
    repeat: { type: "string", default: "3" },
    record: { type: "string" },
  },
});

if (values.record !== undefined) await record(Number(positionals[0]), values.record);
else for (const size of positionals.length > 0 ? positionals : ["300000"]) measure(size);

function measure(size: string): void {
  const self = process.argv[1] as string;
  const out = mkdtempSync(join(tmpdir(), "faultline-bench-"));
  try {
    const recording = usageOf([self, "--record", out, size]);
    const count = Number.parseInt(recording.output, 10);
    const folder = join(out, "latest");
    const file = join(folder, "history.jsonl");
    const builds = [["", join(import.meta.dirname, "..")]];
    if (values.before !== undefined) builds.push([", before", values.before]);
    const commands = builds.flatMap(([label, dist = ""]): [string, string[]][] => [
      [`check the run${label}`, [join(dist, "harness/cli/main.js"), "check", folder]],
      [`check the file${label}`, [join(dist, "harness/cli/main.js"), "check", file]],
    ]);
    const usages = medians([
      ["JSON.parse", [join(import.meta.dirname, "support/parse-main.js"), file]],
      ...commands,
    ]);
    const baselineMs = usages[0]?.[1].cpuMs ?? 0;
    console.log(recording.output);
    for (const [name, { cpuMs, memoryMb, output }] of [...usages, ["run", recording] as const]) {
      const time = `${(cpuMs / 1_000).toFixed(2)} s, ${(cpuMs / baselineMs).toFixed(1)} times JSON.parse`;
      const memory = `${memoryMb} MB, ${Math.round((memoryMb * 2 ** 20) / count)} bytes per operation`;
      console.log(
        `  ${name.padEnd(24)}${time}; ${memory}; ${/\w*VALID|UNKNOWN/.exec(output) ?? ""}`,
      );
    }
  } finally {
    rmSync(out, { recursive: true });
  }
}

/** Runs the commands in turns, so that a change of the machine's load affects all of them. */
function medians(commands: readonly [string, string[]][]): readonly (readonly [string, Usage])[] {
  const rounds = Array.from({ length: Number(values.repeat) }, () =>
    commands.map(([, args]) => usageOf(args)),
  );
  return commands.map(([name], at) => {
    const own = rounds.map((round) => round[at] as Usage).sort((a, b) => a.cpuMs - b.cpuMs);
    return [name, own[own.length >> 1] as Usage];
  });
}

async function record(operations: number, out: string): Promise<void> {
  const { flags, system, workload } = await requestOf({
    system: "raft-kv",
    on: "sim",
    faults: ["partition", "kill"],
    concurrency: 20,
    rate: RATE,
    timeLimit: operations / RATE,
  });
  const simulator = await openSimDriver(system);
  const planned = planOf(flags, 1, new Date(), simulator.capabilities, system, workload);
  // These registers do not detect duplicates, so clients must not resend requests.
  const plan = { ...planned, requestCopies: 1 };
  const driver: Driver = {
    ...simulator,
    stage(...args) {
      const stage = simulator.stage(...args);
      stage.cluster.openSession = registerSessions(stage.clock);
      return stage;
    },
  };
  const { data, folder } = await runCase(
    caseOf(plan, system, workload),
    driver,
    { out },
    observersOf({}),
  );
  const { summary, verdict } = resultOf(data, folder);
  console.log(`${verdict.ops.total.invoked} operations: ${summary.split("\n")[0]}`);
}

/** Each request takes effect after a random delay, and is then answered at once. */
function registerSessions(clock: Clock): () => Session {
  const registers = new Map<Json | undefined, Json>();
  const rng = random(1, "latency");
  let count = 0;
  return () => ({
    id: `c${++count}`,
    call: (_node, body) =>
      new Promise((resolve) => {
        const dueNs = clock.now() + 1_000 * (1 + rng.below(MAX_LATENCY_US));
        clock.schedule(dueNs, () => resolve(apply(registers, body)));
      }),
    close() {},
  });
}

function apply(registers: Map<Json | undefined, Json>, { from, key, to, type, value }: Body): Body {
  const found = registers.get(key);
  if (type !== "write" && found === undefined) return { type: "error", code: KEY_DOES_NOT_EXIST };
  if (type === "read") return { type: "read_ok", value: found ?? null };
  if (type === "cas" && found !== from)
    return { type: "error", code: PRECONDITION_FAILED, observed: found ?? null };
  registers.set(key, (type === "cas" ? to : value) ?? null);
  return { type: `${type}_ok` };
}
