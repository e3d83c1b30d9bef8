import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { execa } from "execa";
import { packageRoot } from "../harness/node/compiled-entry.ts";
import { raftKv } from "../systems-under-test/consensus/raft-kv/system.ts";
import { TUTORIALS, writeTutorial } from "./fixtures/tutorials.ts";

/**
 * Compares hunts with another build, in CPU time of all processes, including startup. Needs Linux.
 *
 *     node dist/bench/hunt.js BASELINE speed [SEEDS]   seeds of the correct system, with --run-time 6
 *     node dist/bench/hunt.js BASELINE find [BUG...]   until the violation is printed; default: all planted bugs
 *     node dist/bench/hunt.js BASELINE shrink BUG...   from the start to the shrunk report, on all cores
 *     node dist/bench/hunt.js BASELINE service-speed [SERVICE[:SEEDS]...]   seeds of the tutorials' fixed services
 *     node dist/bench/hunt.js BASELINE service-shrink [SERVICE[:SEED]...]   from the start to their shrunk reports
 *
 * The first three hunt raft-kv. For the services, both builds run the files in the baseline's tutorials.
 * BASELINE is the folder of a built Faultline. Except for `shrink`, both builds run at the same time with one
 * simulator process each, so that other load on the machine affects them alike.
 */
const [baseline, mode, ...names] = process.argv.slice(2);
const MODES = ["speed", "find", "shrink", "service-speed", "service-shrink"];
const SEEDS = "2000";
const SERVICE_SEEDS = "60";
const MS_PER_TICK = 10;
const POLL_MS = 100;
/** Earlier versions first mention a violation when they start to shrink it. */
const FOUND = /^(Found|Shrinking seed) /m;

interface Measurement {
  readonly cpuMs: number;
  readonly wallMs: number;
  readonly stdout: string;
}

if (baseline === undefined || !MODES.includes(mode ?? "")) {
  process.stderr.write(
    `Usage: node dist/bench/hunt.js BASELINE ${MODES.join("|")} [SEEDS|BUG...|SERVICE...]\n`,
  );
  process.exit(2);
}
const builds = [resolve(baseline), packageRoot()] as const;
const isService = mode?.startsWith("service-");
const all = isService ? Object.keys(TUTORIALS) : raftKv.bugs.map(({ name }) => name);
const bugs = names.length > 0 ? names : all;
const ratios: number[] = [];
for (const name of mode === "speed" ? [names[0] ?? SEEDS] : bugs) {
  const [before, after] = await measureBoth(name);
  const ratio = after.cpuMs / before.cpuMs;
  ratios.push(ratio);
  const both = { cpuRatio: rounded(ratio), wallRatio: rounded(after.wallMs / before.wallMs) };
  print({ mode, name, ...both, before: factsOf(before), after: factsOf(after) });
}
const meanLog = ratios.reduce((sum, ratio) => sum + Math.log(ratio), 0) / ratios.length;
print({ bench: "hunt", mode, geometricMeanCpuRatio: rounded(Math.exp(meanLog)) });

async function measureBoth(name: string): Promise<readonly [Measurement, Measurement]> {
  const both = (args: readonly string[], until?: RegExp) =>
    Promise.all([measure(builds[0], name, args, until), measure(builds[1], name, args, until)]);
  const number = name.split(":")[1];
  if (mode === "service-speed") return both(["--seeds", number ?? SERVICE_SEEDS, "--jobs", "1"]);
  if (isService) return both(["--seed", number ?? "1", "--seeds", "1000", "--jobs", "1"]);
  if (mode === "speed") return both(["--run-time", "6", "--seeds", name, "--jobs", "1"]);
  const args = ["--bug", name, "--seeds", "10000"];
  if (mode === "find") return both([...args, "--jobs", "1"], FOUND);
  return [await measure(builds[0], name, args), await measure(builds[1], name, args)];
}

/** Runs a hunt to its end, or until its stderr matches `until`. */
async function measure(build: string, name: string, args: readonly string[], until?: RegExp) {
  const out = mkdtempSync(join(tmpdir(), "faultline-bench-"));
  const isFixed = mode?.endsWith("speed") === true;
  const system = isService
    ? writeTutorial(out, name.split(":")[0] ?? "", { build, docs: builds[0], isFixed })
    : ["raft-kv"];
  const command = [join(build, "dist/harness/cli/main.js"), "hunt", ...system, ...args];
  const child = execa(process.execPath, [...command, "--json", "--out", join(out, "results")], {
    cwd: out,
    reject: false,
  });
  const readCpuMs = cpuMeter(String(child.pid));
  let cpuMs = 0;
  const poll = (): void => {
    if (!child.killed) cpuMs = readCpuMs();
  };
  const timer = setInterval(poll, POLL_MS);
  let printed = "";
  child.stderr.on("data", (chunk) => {
    printed += chunk;
    if (!until?.test(printed)) return;
    poll();
    child.kill("SIGKILL");
  });
  const { durationMs, exitCode, stdout } = await child;
  clearInterval(timer);
  rmSync(out, { recursive: true, force: true });
  const isAsExpected = until ? until.test(printed) : exitCode === (isFixed ? 0 : 1);
  if (!isAsExpected) throw new Error(`${command.join(" ")} ended with ${exitCode}:\n${printed}`);
  return { cpuMs, wallMs: Math.round(durationMs), stdout };
}

/**
 * Returns a function that reads the CPU time so far of a process and its descendants. It must be called often, because
 * a killed worker cannot report its own time.
 */
function cpuMeter(root: string): () => number {
  const ticks = new Map([[root, 0]]);
  const foreign = new Set<string>();
  return () => {
    for (const pid of readdirSync("/proc").filter((it) => /^\d+$/.test(it) && !foreign.has(it))) {
      const [, parent = "", ...fields] = statOf(pid);
      if (parent === "") continue;
      if (ticks.has(pid) || ticks.has(parent))
        ticks.set(pid, Number(fields[9]) + Number(fields[10]));
      else foreign.add(pid);
    }
    return MS_PER_TICK * [...ticks.values()].reduce((sum, it) => sum + it, 0);
  };
}

/** The fields of /proc/PID/stat after the command name. Empty if the process has exited. */
function statOf(pid: string): readonly string[] {
  try {
    return readFileSync(`/proc/${pid}/stat`, "utf8")
      .replace(/^.*\) /, "")
      .split(" ");
  } catch {
    return [];
  }
}

function factsOf({ cpuMs, stdout, wallMs }: Measurement): object {
  if (stdout === "") return { cpuMs, wallMs };
  const { events, finds, seeds } = JSON.parse(stdout);
  const { faults, operations, nodes, runs } = finds[0]?.shrunk ?? {};
  return { cpuMs, wallMs, seeds, events, faults, operations, nodes, runs };
}

function rounded(ratio: number): number {
  return Number(ratio.toFixed(2));
}

function print(figures: object): void {
  process.stdout.write(`${JSON.stringify(figures)}\n`);
}
