import { readFileSync, realpathSync, statSync } from "node:fs";
import { join, sep } from "node:path";
import { HTML, notFound, type PageResponse } from "./response.ts";

/**
 * Serves a file from the results folder. Reports have their own content security policy and are served as HTML. Any
 * other file may have been written by the system under test, so it is served as plain text.
 */
export function runFile(results: string, path: string): PageResponse {
  const file = insideOf(results, path);
  if (file === null || !statSync(file).isFile()) return notFound();
  const isPage = /(^|[/\\])(report|index)\.html$/.test(path) && !path.includes("/nodes/");
  return { status: 200, type: isPage ? HTML : "text/plain", body: readFileSync(file) };
}

/** Resolves `path`, following symlinks. Returns null if it does not exist or is outside `results`. */
export function insideOf(results: string, path: string): string | null {
  try {
    const root = realpathSync(results);
    const real = realpathSync(join(root, path));
    return real.startsWith(root + sep) ? real : null;
  } catch {
    return null;
  }
}
