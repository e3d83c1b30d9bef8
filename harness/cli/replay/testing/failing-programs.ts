import { mkdtempSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { packageRoot } from "../../../node/compiled-entry.ts";

const FIXTURES = join(packageRoot(), "harness/cli/replay/fixtures");
const SHORT = "--on sim --key-count 1 --seed 1";

/** The arguments of `run` with which each fixture fails. */
export const FAILING = {
  store: `store ${SHORT} --rate 3 --faults power-loss --fault-interval 3 --time-limit 12`,
  race: `pooled ${SHORT} --rate 60 --time-limit 1 --concurrency 4 --faults none`,
  event: `crashing ${SHORT} --rate 5 --time-limit 2 --faults none`,
  rejection: `crashing ${SHORT} --rate 5 --time-limit 2 --faults none --set bug=rejection`,
} as const;

/** Runs Faultline in the folder of the fixtures, with the results in a new temporary folder. */
export function failingPrograms() {
  const out = mkdtempSync(join(tmpdir(), "faultline-story-"));
  const main = join(packageRoot(), "dist/harness/cli/main.js");
  const faultline = (line: string, env: Record<string, string> = {}) =>
    execa(process.execPath, [main, ...line.split(" "), "--out", out], {
      cwd: FIXTURES,
      env,
      reject: false,
      stdin: "ignore",
      all: true,
    });
  return { faultline, out, latest: join(out, "latest") };
}

/** The place of some code in a fixture, such as `store.ts:17`. */
export function placeOf(file: string, code: string): string {
  const lines = readFileSync(join(FIXTURES, file), "utf8").split("\n");
  return `${file}:${lines.findIndex((line) => line.includes(code)) + 1}`;
}
