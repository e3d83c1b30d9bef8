import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileOf } from "../harness/checkers/testing/hard-histories.ts";
import { longHistory } from "../harness/checkers/transactions/testing/long-histories.ts";
import { usageOf } from "./support/usage.ts";

/**
 * Measures how the whole `faultline check` process grows with the length of a valid history of register transactions with blind
 * writes: 10 clients, 10 keys, and 1 to 4 micro-operations per transaction. The baseline is JSON.parse of the same lines, in a
 * separate process. Usage: `node dist/bench/blind-writes.js [model]`.
 */
const CASES = [
  ["strict", "strict-serializable"],
  ["stale", "serializable"],
  ["snapshot", "snapshot-isolation"],
  ["strict", "causal-cerone"],
] as const;

const folder = mkdtempSync(join(tmpdir(), "faultline-bench-"));
try {
  const path = join(folder, "history.jsonl");
  const program = join(import.meta.dirname, "../harness/cli/main.js");
  for (const [store, model] of CASES.filter(([, it]) => it === (process.argv[2] ?? it)))
    for (const transactions of [10_000, 30_000, 100_000]) {
      const lines = longHistory(1, { transactions, store });
      writeFileSync(
        path,
        fileOf(lines.map(([process, type, value]) => ({ process, type, f: "txn", value }))),
      );
      const bare = usageOf([join(import.meta.dirname, "support/parse-main.js"), path]);
      const { cpuMs, memoryMb, output } = usageOf([
        program,
        "check",
        path,
        "--consistency-models",
        model,
      ]);
      const ratio = (cpuMs / bare.cpuMs).toFixed(1);
      console.log(
        `${model}, ${transactions} transactions of a ${store} store: ${output}; ${cpuMs} ms, ${ratio} times the baseline; ${memoryMb} MB`,
      );
    }
} finally {
  rmSync(folder, { recursive: true });
}
