import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { tableOfBinary } from "../harness/simulator/code/binaries/binaries.ts";
import { usageOf } from "./support/usage.ts";

/**
 * Measures the table of a binary's code sites in two new processes: one builds it, and one finds it in the cache.
 * Usage: `node dist/bench/code-tables.js BINARY`.
 */
function main(): void {
  const [, script = "", path, role] = process.argv;
  if (path === undefined) throw new Error("Pass the path of a binary, such as etcd.");
  if (role === "child") console.log(`${load(path)}; again: ${load(path)}`);
  else compare([script, path, "child"]);
}

function load(path: string): string {
  const before = process.cpuUsage();
  const table = tableOfBinary(path);
  const { user, system } = process.cpuUsage(before);
  const result = "why" in table ? table.why : `${table.offsets.length} sites`;
  return `${result} in ${((user + system) / 1_000).toFixed(1)} CPU ms`;
}

function compare(args: readonly string[]): void {
  const home = mkdtempSync(join(tmpdir(), "faultline-bench-"));
  process.env.HOME = home;
  try {
    for (const cache of ["empty cache", "cached"]) {
      const { output, memoryMb } = usageOf(args);
      console.log(`${cache}: ${output}; ${memoryMb} MB`);
    }
  } finally {
    rmSync(home, { recursive: true });
  }
}

main();
