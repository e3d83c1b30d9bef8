import type { Plan } from "../../core/plans/plan.ts";
import { defaultsOf } from "./run-defaults.ts";

/**
 * The command that repeats a run. In older plans, `--bin` programs had the same defaults as other systems, so the
 * stored command omits flags that are needed today. This adds them, and leaves current commands unchanged.
 */
export function updatedReproduceCommand(plan: Plan): string {
  const { binary, concurrency, nodes, reproduce } = plan;
  const seedAt = reproduce.indexOf(" --seed ");
  if (binary === null || seedAt < 0) return reproduce;
  const defaults = defaultsOf({ bin: binary.path, workload: plan.workload });
  const flags = reproduce.slice(0, seedAt).replaceAll(" --nemesis-interval ", " --fault-interval ");
  const omitted = [
    ["--fault-interval", plan.nemesisIntervalMs / 1_000, defaults.faultInterval],
    ["--concurrency", concurrency, nodes.length],
    ["--rate", plan.rate, defaults.rate],
    ["--time-limit", plan.timeLimitMs / 1_000, defaults.timeLimit],
    ["--key-count", plan.keyCount, defaults.keyCount],
  ].filter(([flag, value, initial]) => value !== initial && !flags.includes(` ${flag} `));
  return [flags, ...omitted.map(([flag, value]) => `${flag} ${value}`)]
    .join(" ")
    .concat(reproduce.slice(seedAt));
}
