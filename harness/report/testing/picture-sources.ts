import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join, relative, sep } from "node:path";
import { compareTexts } from "../../core/values/text-order.ts";

/** The sources that determine the screenshots: the browser app, the markup and the sample runs. */
const SOURCES = [
  "harness/report/app",
  "harness/report/causal",
  "harness/report/facts",
  "harness/report/html",
  "harness/report/html-report.tsx",
  "harness/report/page",
  "harness/report/runs",
  "harness/report/story",
  "harness/report/testing/fixtures.ts",
  "harness/report/testing/run-fixture.ts",
  "harness/report/testing/screenshots-main.ts",
  "harness/report/testing/stale-read.ts",
  "harness/report/testing/synthetic-run.ts",
  "harness/report/text",
];
const TESTS = /\.test\.tsx?$/;

/** The file that stores the value of {@link digestOfPictureSources} from when the screenshots were taken. */
export const PICTURES_TAKEN = "docs/pictures.json";

/**
 * A 16-digit hex digest of the sources of the pages that `npm run screenshots` captures. If it differs from the digest
 * in {@link PICTURES_TAKEN}, the screenshots may be out of date.
 * @param root the root of the checkout.
 */
export function digestOfPictureSources(root: string): string {
  const hash = createHash("sha256");
  for (const file of SOURCES.flatMap((source) => filesIn(root, source)).sort(compareTexts))
    hash.update(`${file}\n${readFileSync(join(root, file), "utf8")}\n`);
  return hash.digest("hex").slice(0, 16);
}

/** Returns paths relative to `root`, with forward slashes. */
function filesIn(root: string, source: string): readonly string[] {
  const at = join(root, source);
  if (/\.tsx?$/.test(source)) return [source];
  return readdirSync(at, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && !TESTS.test(entry.name))
    .map((entry) => relative(root, join(entry.parentPath, entry.name)).split(sep).join("/"));
}
