import { existsSync, readdirSync, statSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { drawBelow, type Seed } from "../../../core/random.ts";
import type { RedisProcess, Synced } from "./redis-process.ts";

const DURABLE =
  'To keep every write, use redis.role({ appendonly: "yes", appendfsync: "always" }).';

/** What a kill loses: with no append-only file, the changes since the last snapshot. */
export function lossByKill(server: RedisProcess): string | null {
  const info = server.call("INFO", "persistence");
  if (/^aof_enabled:1/m.test(info) || !/^rdb_changes_since_last_save:[1-9]/m.test(info))
    return null;
  return `its changes since its last snapshot, because it runs with appendonly no. ${DURABLE}`;
}

/** Discards some or all of the unsynced end of the append-only file. Returns what was lost. */
export function loseUnsynced(
  folder: string,
  synced: Synced | null,
  appendfsync: string,
  seed: Seed,
): string | null {
  const current = appendOnlyFile(folder);
  if (current === null) return null;
  const durable = synced?.inode === current.inode ? synced.bytes : 0;
  const unsynced = current.bytes - durable;
  if (unsynced <= 0) return null;
  const kept = drawBelow(seed, 0, 2) === 0 ? 0 : drawBelow(seed, 1, unsynced);
  truncateSync(current.path, durable + kept);
  return `its latest writes, because it runs with appendfsync ${appendfsync}. ${DURABLE}`;
}

/** The file to which the server appends. Since Redis 7 it is the last of a numbered series. */
export function appendOnlyFile(folder: string): (Synced & { readonly path: string }) | null {
  const series = join(folder, "appendonlydir");
  const numbers = (existsSync(series) ? readdirSync(series) : []).flatMap(
    (name) => /^appendonly\.aof\.(\d+)\.incr\.aof$/.exec(name)?.slice(1).map(Number) ?? [],
  );
  const path =
    numbers.length === 0
      ? join(folder, "appendonly.aof")
      : join(series, `appendonly.aof.${Math.max(...numbers)}.incr.aof`);
  const status = statSync(path, { throwIfNoEntry: false });
  return status ? { path, inode: status.ino, bytes: status.size } : null;
}
