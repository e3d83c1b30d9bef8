import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { compiledEntry } from "../../node/compiled-entry.ts";

/** The report's browser app, as built by `npm run build`. */
export interface AppAssets {
  readonly script: string;
  readonly style: string;
  /** A Content Security Policy that allows only this script and style sheet, by hash. */
  readonly policy: string;
}

let cached: AppAssets | null = null;

/**
 * Reads the built app and caches it.
 *
 * @throws HarnessError if the app has not been built.
 */
export function appAssets(): AppAssets {
  cached ??= read();
  return cached;
}

function read(): AppAssets {
  const script = built("app.js");
  const style = built("app.css");
  return { script, style, policy: policyOf(script, style) };
}

function built(name: string): string {
  return readFileSync(compiledEntry(`harness/report/app/${name}`), "utf8").trim();
}

function policyOf(script: string, style: string): string {
  return [
    "default-src 'none'",
    `style-src '${sha256(style)}'`,
    `script-src '${sha256(script)}'`,
    "img-src data:",
    "base-uri 'none'",
    "form-action 'none'",
  ].join("; ");
}

function sha256(text: string): string {
  return `sha256-${createHash("sha256").update(text).digest("base64")}`;
}
