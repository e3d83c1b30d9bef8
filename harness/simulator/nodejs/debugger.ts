import { readFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { encode, type SourceMapSegment } from "@jridgewell/sourcemap-codec";
import type { Locate } from "./stacks.ts";

/** Whether a debugger may stop the programs. They then have source maps, and no watchdog. */
export let isDebugged = false;

/** Call this before the first run, because compiled files are cached. */
export function prepareForDebugger(): void {
  isDebugged = true;
}

/** The comment that maps the start of each word in `code` to its source. */
export function sourceMapComment(code: string, locate: Locate): string {
  const files: string[] = [];
  const lines = code.split("\n").map((text, line) =>
    [...text.matchAll(/[\w$]+|[^\w\s]/g)].flatMap(({ index }): SourceMapSegment[] => {
      const [, file, row, column] = /^(.*):(\d+):(\d+)$/.exec(locate(line, index) ?? "") ?? [];
      if (file === undefined) return [];
      if (!files.includes(file)) files.push(file);
      return [[index, files.indexOf(file), Number(row) - 1, Number(column) - 1]];
    }),
  );
  const map = {
    version: 3,
    names: [],
    sources: files.map((file) => pathToFileURL(file).href),
    sourcesContent: files.map(contentOf),
    mappings: encode(lines),
  };
  return `\n//# sourceMappingURL=data:application/json;base64,${Buffer.from(JSON.stringify(map)).toString("base64")}`;
}

/** A build's source map can name files that no longer exist. */
function contentOf(file: string): string | null {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return null;
  }
}
