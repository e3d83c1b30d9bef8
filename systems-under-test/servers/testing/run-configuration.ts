import { execa } from "execa";
import type { VerdictDocument } from "../../../harness/core/verdicts/verdict-document.ts";
import { compiledEntry } from "../../../harness/node/compiled-entry.ts";
import { defaultVersionOf, installVersion } from "../../../harness/software/software.ts";
import type { DefinedSystem } from "../../../harness/system/define-system.ts";
import type { Configuration, System } from "../../../harness/system/system.ts";

const MAIN = compiledEntry("harness/cli/main.js");

/** Installs a server's default version if it is missing. Unlike `doctor --fix`, this builds no image. */
export function installDefaultVersion({ name, nodes }: DefinedSystem): Promise<void> {
  const progress = { onProgress: () => {}, signal: new AbortController().signal };
  return installVersion(name, nodes, defaultVersionOf(nodes) ?? "", progress);
}

/** Returns the command-line arguments that run a system in one of its configurations. */
export function argumentsOf(
  { name, workloads }: System,
  { faults, settings, timeLimit, workload }: Configuration,
): readonly string[] {
  const set = Object.entries(settings).map((pair) => pair.join("="));
  return [
    ...["run", name],
    ...(workload === workloads?.[0] ? [] : ["-w", workload]),
    ...(set.length === 0 ? [] : ["--set", set.join()]),
    ...(faults === undefined ? [] : ["--faults", faults.join() || "none"]),
    ...(timeLimit === undefined ? [] : ["--time-limit", String(timeLimit)]),
  ];
}

/** @throws Error with the command's stderr if the command printed no verdict. */
export async function runServerConfiguration(args: readonly string[]): Promise<VerdictDocument> {
  const { stderr, stdout } = await execa(process.execPath, [MAIN, ...args, "--json"], {
    reject: false,
  });
  if (!stdout.includes('"valid"')) throw new Error(`${args.join(" ")}: ${stderr}`);
  return JSON.parse(stdout);
}

/** Returns the distinct anomalies that the checkers found. */
export function anomaliesIn({ checkers }: Pick<VerdictDocument, "checkers">): readonly string[] {
  const findings = Object.values(checkers).flatMap((result) => result.findings ?? []);
  return [...new Set(findings.map(({ anomaly }) => anomaly))];
}
