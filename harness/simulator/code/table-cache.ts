import { randomUUID } from "node:crypto";
import {
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { deserialize, serialize } from "node:v8";
import { crc32 } from "node:zlib";
import type { CodeTable } from "./table.ts";

/** Increase this when the fields of a table change. */
const FORMAT = 1;
const MAX_DISK_BYTES = 512 * 2 ** 20;
const CHECKSUM_BYTES = 4;

const inUse = new Map<string, WeakRef<CodeTable>>();

/** Returns a table that any process has cached, or null if its entry is missing or corrupt. */
export function cachedTable(digest: string): CodeTable | null {
  const table = inUse.get(digest)?.deref() ?? readEntry(digest);
  if (table !== null) inUse.set(digest, new WeakRef(table));
  return table;
}

/** Stores a table, and evicts the least recently used ones. Never throws. */
export function cacheTable(table: CodeTable): void {
  inUse.set(table.digest, new WeakRef(table));
  try {
    const path = pathOf(table.digest);
    const entry = Buffer.concat([Buffer.alloc(CHECKSUM_BYTES), serialize(table)]);
    entry.writeUInt32LE(crc32(entry.subarray(CHECKSUM_BYTES)));
    mkdirSync(dirname(path), { recursive: true });
    evict(dirname(path), MAX_DISK_BYTES - entry.length);
    const partial = `${path}.${randomUUID()}`;
    writeFileSync(partial, entry);
    renameSync(partial, path);
  } catch {
    // With a full or read-only disk, each process builds its own tables.
  }
}

function readEntry(digest: string): CodeTable | null {
  let table: CodeTable | null = null;
  try {
    const entry = readFileSync(pathOf(digest));
    const body = entry.subarray(CHECKSUM_BYTES);
    if (entry.readUInt32LE() === crc32(body)) table = deserialize(body);
    utimesSync(pathOf(digest), new Date(), new Date());
  } catch {
    // The entry is missing, read-only, or from a newer Node.js.
  }
  return table?.digest === digest ? table : null;
}

function pathOf(digest: string): string {
  return join(
    homedir(),
    ".cache",
    "faultline",
    "code-tables",
    `${encodeURIComponent(digest)}.v${FORMAT}`,
  );
}

/** Removes the oldest files of a folder. */
export function evict(folder: string, keptBytes: number): void {
  const entries = readdirSync(folder).flatMap((name) => {
    const stats = statSync(join(folder, name), { throwIfNoEntry: false });
    return stats ? [{ name, stats }] : [];
  });
  let bytes = 0;
  for (const { name, stats } of entries.sort((a, b) => b.stats.mtimeMs - a.stats.mtimeMs)) {
    bytes += stats.size;
    if (bytes > keptBytes) rmSync(join(folder, name), { force: true });
  }
}
