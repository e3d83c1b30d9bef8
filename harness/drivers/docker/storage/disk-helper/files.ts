import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import type { ChangedFile } from "./protocol.ts";

/** A snapshot of the size and hash of each file in a folder. */
export type Contents = ReadonlyMap<string, { readonly bytes: number; readonly hash: string }>;

export function contentsOf(folder: string): Contents {
  return new Map(
    filesBelow(folder).map((file) => {
      const data = readFileSync(path.join(folder, file));
      const hash = createHash("sha1").update(data).digest("hex");
      return [file, { bytes: data.length, hash }];
    }),
  );
}

/** The files that were added, removed or modified. */
export function changesBetween(before: Contents, after: Contents): readonly ChangedFile[] {
  return [...new Set([...before.keys(), ...after.keys()])]
    .filter((file) => before.get(file)?.hash !== after.get(file)?.hash)
    .sort()
    .map((file) => ({
      file,
      bytesBefore: before.get(file)?.bytes ?? null,
      bytesAfter: after.get(file)?.bytes ?? null,
    }));
}

/** The relative paths of all files in the folder, sorted. */
export function filesBelow(folder: string): readonly string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => path.relative(folder, path.join(entry.parentPath, entry.name)))
    .sort();
}
