import { readFileSync } from "node:fs";
import { join } from "node:path";
import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import type { VerdictDocument } from "../../core/verdicts/verdict-document.ts";
import { readHistoryFile } from "../../history/histories.ts";

/**
 * Returns the time at which the earliest counterexample of a run was complete, in milliseconds since the run started.
 * Returns null if no checker reported the operations of a counterexample.
 */
export function counterexampleEndMs(folder: string): number | null {
  const { checkers }: VerdictDocument = JSON.parse(
    readFileSync(join(folder, "verdict.json"), "utf8"),
  );
  const counterexamples = Object.values(checkers)
    .filter(({ valid }) => valid === false)
    .flatMap(({ findings = [] }) => findings.map(({ ops }) => ops));
  const { operations, ops } = readHistoryFile(join(folder, "history.jsonl")).history;
  const ends = new Map(operations.map(({ completion, invoke }) => [invoke.index, completion]));
  const endOf = (lines: readonly number[]): TimeNs =>
    lines.reduce((last, at) => Math.max(last, (ends.get(at) ?? ops[at])?.time ?? 0), 0);
  const times = counterexamples.filter((lines) => lines.length > 0).map(endOf);
  return times.length === 0 ? null : Math.round(Math.min(...times) / NS_PER_MS);
}
