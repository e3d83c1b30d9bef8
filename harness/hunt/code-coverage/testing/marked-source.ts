import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { CoveredFile } from "../sources.ts";

/** One function that ran. The first character of each line is `+` if the line ran, `-` if not, and a space without code. */
export function markedFile(name: string, marked: string, isOwn = true): CoveredFile {
  const rows = marked.split("\n");
  const lines = rows.flatMap(([mark = " "], at) =>
    mark === " "
      ? []
      : { number: at + 1, hasRun: mark === "+", function: name, hasFunctionRun: true },
  );
  const source = { path: name, texts: rows.map((it) => it.slice(1)), isNewer: false };
  return { name, isOwn, builtMs: undefined, lines, source };
}

export function folderWith(files: Readonly<Record<string, string>> = {}): string {
  const folder = mkdtempSync(join(tmpdir(), "coverage-"));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}
