// For .ci/run: exits with 0 if the runs in a results folder only left something untested.
import { readVerdict, verdictFilesIn, whyNoRetry } from "./retry-on-unknown.ts";

const why = whyNoRetry(verdictFilesIn(process.argv[2] ?? "").map(readVerdict));
if (why !== null) {
  console.error(`Not retried: ${why}`);
  process.exitCode = 1;
}
