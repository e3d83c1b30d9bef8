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
const FORMAT = 2;
const MAX_DISK_BYTES = 512 * 2 ** 20;
const MAX_ENTRIES = 2_048;
const CHECKSUM_BYTES = 4;

const inUse = new Map<string, WeakRef<CodeTable>>();

/** Returns a table that any process has cached, or null if its entry is missing or corrupt. */
export function cachedTable(digest: string): CodeTable | null {
  const table = inUse.get(digest)?.deref() ?? (readEntry(digest) as CodeTable | null);
  if (table !== null) inUse.set(digest, new WeakRef(table));
  return table;
}

/** Stores a table, and evicts the least recently used ones. Never throws. */
export function cacheTable(table: CodeTable): void {
  inUse.set(table.digest, new WeakRef(table));
  writeEntry(table.digest, table);
}

/** Hashing a large file takes longer than loading its table. `identity` must change whenever the file does. */
export function cachedDigest(identity: string, compute: () => string): string {
  const known = readEntry(`file-${identity}`);
  if (typeof known === "string") return known;
  const digest = compute();
  writeEntry(`file-${identity}`, digest);
  return digest;
}

/** Null if the entry is missing or corrupt. */
export function readEntry(key: string): unknown {
  let value: unknown = null;
  try {
    const entry = readFileSync(pathOf(key));
    const body = entry.subarray(CHECKSUM_BYTES);
    if (entry.readUInt32LE() === crc32(body, crc32(key))) value = deserialize(body);
    utimesSync(pathOf(key), new Date(), new Date());
  } catch {
    // The entry is missing, read-only, or from a newer Node.js.
  }
  return value;
}

function writeEntry(key: string, value: CodeTable | string): void {
  try {
    const path = pathOf(key);
    const entry = Buffer.concat([Buffer.alloc(CHECKSUM_BYTES), serialize(value)]);
    entry.writeUInt32LE(crc32(entry.subarray(CHECKSUM_BYTES), crc32(key)));
    mkdirSync(dirname(path), { recursive: true });
    evict(dirname(path), MAX_DISK_BYTES - entry.length);
    const partial = `${path}.${randomUUID()}`;
    writeFileSync(partial, entry);
    renameSync(partial, path);
  } catch {
    // With a full or read-only disk, each process builds its own tables.
  }
}

function pathOf(key: string): string {
  return join(
    homedir(),
    ".cache",
    "faultline",
    "code-tables",
    `${encodeURIComponent(key)}.v${FORMAT}`,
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
    bytes += Math.max(stats.size, MAX_DISK_BYTES / MAX_ENTRIES);
    if (bytes > keptBytes) rmSync(join(folder, name), { force: true });
  }
}
