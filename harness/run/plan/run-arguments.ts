import type { System } from "../../system/system.ts";
import { defaultsOf, type RunFlags } from "./run-request.ts";

type WithDefaults = Pick<System, "runDefaults">;

/** The command that repeats a run: its seed, and the flags that differ from the defaults. */
export function reproduceCommand(flags: RunFlags, seed: number, system: WithDefaults): string {
  return ["npx", "faultline", ...runArguments(flags, seed, system)].map(shellWord).join(" ");
}

/** The `faultline` arguments for one run with these flags, without `--out`. */
export function runArguments(
  flags: RunFlags,
  seed: number,
  system: WithDefaults,
): readonly string[] {
  const words = ["run"];
  if (flags.system !== undefined) words.push(flags.system);
  if (flags.bin !== undefined) words.push("--bin", flags.bin);
  if (flags.config !== undefined) words.push("--config", flags.config);
  if (flags.context !== undefined) words.push("--context", flags.context);
  if (flags.registry !== undefined) words.push("--registry", flags.registry);
  if (flags.workload !== undefined) words.push("-w", flags.workload);
  if (flags.nemesis !== undefined) words.push("--nemesis", flags.nemesis);
  if (flags.nodeCount !== undefined) words.push("--node-count", String(flags.nodeCount));
  if (flags.nodes !== undefined) words.push("--nodes", flags.nodes);
  if (flags.availability !== undefined) words.push("--availability", String(flags.availability));
  for (const [name, ms] of Object.entries(flags.threshold))
    words.push("--threshold", `${name}=${ms}ms`);
  for (const pattern of flags.failOnLog) words.push(`--fail-on-log=${pattern}`);
  for (const pattern of flags.ignoreLog) words.push(`--ignore-log=${pattern}`);
  if (flags.topology !== undefined) words.push("--topology", flags.topology);
  if (flags.initTimeout !== undefined) words.push("--init-timeout", String(flags.initTimeout));
  for (const bug of flags.bug) words.push("--bug", bug);
  for (const pair of flags.set) words.push("--set", pair);
  if (flags.unboundedDamage) words.push("--unbounded-damage");
  if (flags.flipFlop) words.push("--flip-flop");
  for (const port of flags.partitionPort) words.push("--partition-port", String(port));
  for (const [name, initial] of Object.entries(defaultsOf(flags, system))) {
    if (name === "testCount" || name === "out") continue;
    const given = flags[name as keyof ReturnType<typeof defaultsOf>];
    const isPpm = name === "loss" || name === "duplicate" || name === "reorder";
    const value = isPpm ? Number(given) / 10_000 : given;
    const flag = name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
    if (value !== initial || (name === "timeLimit" && flags.isTimeLimitSet))
      words.push(`--${flag}`, String(value));
  }
  if (flags.consistencyModels !== undefined)
    words.push("--consistency-models", flags.consistencyModels);
  if (flags.valueCount !== undefined) words.push("--value-count", String(flags.valueCount));
  words.push("--seed", String(seed));
  if (flags.args.length > 0) words.push("--", ...flags.args);
  return words;
}

/** Quotes a word for the shell if necessary. */
export function shellWord(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}
