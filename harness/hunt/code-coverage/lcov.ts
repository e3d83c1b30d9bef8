import { rmSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { appendTo, makeFolder, writeWhole } from "../../core/files/files.ts";
import { totalsOf } from "./lines.ts";
import type { CoveredFile } from "./sources.ts";

/** A `#line` directive can give any number. */
const MAX_PLACEHOLDER_LINES = 1e6;
const MAX_NAME_CHARS = 200;

/** Writes a tracefile as described in geninfo(1). @returns its path, or null if there are no files. */
export function writeLcov(folder: string, files: readonly CoveredFile[]): string | null {
  const [path, placeholders] = [join(folder, "coverage.lcov"), resolve(folder, "missing-source")];
  for (const old of [path, placeholders]) rmSync(old, { recursive: true, force: true });
  if (files.length === 0) return null;
  const records = files.map((file) =>
    [
      "TN:",
      `SF:${readablePath(file, placeholders)}`,
      ...file.lines.map((it) => `DA:${it.number},${Number(it.hasRun)}`),
      `LF:${file.lines.length}`,
      `LH:${totalsOf([file]).covered}`,
      "end_of_record\n",
    ].join("\n"),
  );
  writeWhole(path, records.join(""));
  return path;
}

/** genhtml stops at a file that is missing or too short, so such a file gets a placeholder of empty lines. */
function readablePath({ lines, name, source }: CoveredFile, placeholders: string): string {
  const length = lines.at(-1)?.number ?? 0;
  if (source && source.texts.length >= length) return source.path;
  // A corrupt line table can have any name, such as an empty one or that of a folder.
  const safe = name.replace(/[^\w/.@+-]/g, "_").slice(-MAX_NAME_CHARS);
  const path = join(placeholders, resolve("/", /\w\.[a-z]+$/.test(safe) ? safe : `${safe}.txt`));
  makeFolder(dirname(path));
  const padding = "\n".repeat(Math.min(length, MAX_PLACEHOLDER_LINES));
  appendTo(path, `// Faultline did not find the source of this build.${padding}`);
  return path;
}
