import { createHash } from "node:crypto";
import { buffer } from "node:stream/consumers";

/** A file in a Docker build context. */
export interface ContextFile {
  /** A relative path with forward slashes. */
  readonly path: string;
  readonly content: Buffer;
}

const HASH_DIGITS = 12;

/** A short hash of all inputs of a build, independent of file order. */
export function hashOf(files: readonly ContextFile[], ...others: readonly string[]): string {
  const hash = createHash("sha256");
  const add = (part: string | Buffer): void => {
    hash.update(`${Buffer.byteLength(part)}\n`).update(part);
  };
  for (const other of others) add(other);
  for (const { path, content } of inOrder(files)) {
    add(path);
    add(content);
  }
  return hash.digest("hex").slice(0, HASH_DIGITS);
}

/** Packs the files as a tar archive. Entries are owned by root and have no timestamp, so the bytes are reproducible. */
export async function tarOf(files: readonly ContextFile[], mode = 0o644): Promise<Buffer> {
  const archive = (await import("tar-stream")).pack();
  for (const { path, content } of inOrder(files))
    archive.entry({ name: path, mode, mtime: new Date(0) }, content);
  archive.finalize();
  return buffer(archive);
}

function inOrder(files: readonly ContextFile[]): readonly ContextFile[] {
  return files.toSorted((a, b) => (a.path < b.path ? -1 : 1));
}
