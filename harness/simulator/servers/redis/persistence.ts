import {
  existsSync,
  readdirSync,
  readFileSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { drawBelow, type Seed } from "../../../core/random.ts";
import type { RedisProcess } from "./redis-process.ts";

/** The suffix of the file in which event-loop-steps.c records how many bytes of another file are synced. */
const SYNCED = ".synced";
const DURABLE =
  'To keep every write, use redis.role({ appendonly: "yes", appendfsync: "always" }).';

/** What a kill loses: with no append-only file, the changes since the last snapshot. */
export function lossByKill(server: RedisProcess): string | null {
  const info = server.call("INFO", "persistence");
  if (/^aof_enabled:1/m.test(info) || !/^rdb_changes_since_last_save:[1-9]/m.test(info))
    return null;
  return `its changes since its last snapshot, because it runs with appendonly no. ${DURABLE}`;
}

/** Discards some or all of each file's unsynced end, which only an append-only file has. Returns what was lost. */
export function loseUnsynced(folder: string, appendfsync: string, seed: Seed): string | null {
  let hasLost = false;
  for (const path of dataFiles(folder)) {
    const durable = existsSync(path + SYNCED) ? Number(readFileSync(path + SYNCED, "utf8")) : 0;
    const unsynced = statSync(path).size - durable;
    if (unsynced <= 0) continue;
    const kept = drawBelow(seed, 0, 2) === 0 ? 0 : drawBelow(seed, 1, unsynced);
    truncateSync(path, durable + kept);
    hasLost = true;
  }
  markSynced(folder);
  if (!hasLost) return null;
  if (appendfsync === "always")
    return "writes that it had not synced, as no-appendfsync-on-rewrite or an earlier appendfsync allowed.";
  return `its latest writes, because it runs with appendfsync ${appendfsync}. ${DURABLE}`;
}

/** Declares that all files are on the disk as they are now. */
export function markSynced(folder: string): void {
  for (const path of dataFiles(folder)) writeFileSync(path + SYNCED, `${statSync(path).size}`);
}

function dataFiles(folder: string): readonly string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return dataFiles(path);
    return path.endsWith(SYNCED) ? [] : [path];
  });
}
