import { readdirSync } from "node:fs";
import { join } from "node:path";
import { faultRecords } from "../../harness/core/faults/faults.ts";
import { readHistory } from "../../harness/history/histories.ts";

export const ELECTION_FLAGS =
  "--faults partition,pause,kill --node-count 3 --keep-going --no-shrink --no-prune --json";

/** The paths of one file of each run in a results folder. */
export function runFiles(out: string, name: string): readonly string[] {
  return readdirSync(out, { recursive: true, encoding: "utf8" })
    .filter((it) => /seed\d+\/[^/]+$/.test(it) && it.endsWith(`/${name}`))
    .map((it) => join(out, it));
}

/** A change counts if a fault took out the leader, and another node led before the heal. */
export async function leaderChangesIn(out: string): Promise<number> {
  let changes = 0;
  for (const file of runFiles(out, "history.jsonl")) {
    const history = await readHistory(file, { format: "jsonl", keyIn: "field" });
    changes += faultRecords(history).filter(({ record }) => record.failover?.to).length;
  }
  return changes;
}
