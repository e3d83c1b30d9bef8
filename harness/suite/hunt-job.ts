// What differs for a job that is a hunt: its stores outlast the suite run, and it prints another document.

import { cpSync, existsSync, statSync } from "node:fs";
import { basename, relative } from "node:path";
import { z } from "zod";
import { type JobFind, type JobResult, withFinds } from "../core/suites/job-result.ts";
import { tryParseJson } from "../core/values/json.ts";
import type { ClusterFacts, HuntDocument } from "../hunt/report.ts";
import type { JobExit } from "./result-of.ts";

/** Copies what hunts have learned (`hunt/cluster/store.ts`), without their pages. */
export function copyStores(from: string, to: string): void {
  const filter = (path: string) =>
    statSync(path).isDirectory() || /^store-.*\.json$/.test(basename(path));
  if (existsSync(from)) cpSync(from, to, { recursive: true, filter });
}

/** The job is a process of this same build, so only a missing or partial document has to be recognized. */
const huntSchema = z.custom<HuntDocument & ClusterFacts>(
  (it) => z.object({ page: z.string() }).safeParse(it).success,
);

/**
 * A violation counts even if the hunt was stopped later.
 * @param unfinished the result of a job that printed nothing.
 * @param root the suite's folder.
 */
export function huntResultOf(ended: JobExit, unfinished: JobResult, root: string): JobResult {
  const { data: hunt } = huntSchema.safeParse(tryParseJson(ended.stdout));
  if (!hunt) return withFinds(unfinished, announcedIn(ended.stderr, unfinished));
  const result = {
    ...unfinished,
    runs: hunt.seeds,
    ops: hunt.ops,
    faultsVerified: hunt.reached.faults,
    page: relative(root, hunt.page),
    ...(hunt.doubts[0] && { doubt: hunt.doubts[0].reason }),
  };
  const finds = hunt.finds.map(({ fingerprint, group, repeats, seed, shrunk, ...original }) => {
    const { folder, reason, reproduce } = { ...original, ...shrunk };
    const violation = huntViolation(fingerprint ?? "", group ?? "");
    return {
      violation,
      reason,
      reproduce,
      seed,
      folder: relative(root, folder),
      ...(repeats && { repeats }),
    };
  });
  if (hunt.valid === false)
    return withFinds({ ...result, outcome: "violation", reason: hunt.reason }, finds);
  return ended.isLate || ![0, 2].includes(ended.exitCode ?? -1)
    ? result
    : { ...result, outcome: hunt.valid === true ? "passed" : "unknown", reason: hunt.reason };
}

/** A hunt prints each violation at once. That is the only record if its folder was lost. */
function announcedIn(stderr: string, { reproduce, seed }: JobResult): readonly JobFind[] {
  const lines = stderr.matchAll(/^✗ ([a-z-]+\/(?:[\w-]+$|.+(?= {2}seed (\d+), after )))/gm);
  return [...lines].map(([, group = "", own]) => ({
    violation: huntViolation(group.replace(/(: |, after ).*/, ""), group),
    reason: `The hunt found ${group}, and ended before it could report the details.`,
    seed: Number(own ?? seed),
    folder: null,
    reproduce,
  }));
}

export function huntViolation(fingerprint: string, group: string): JobFind["violation"] {
  const [checker = "", anomaly = "invalid"] = fingerprint.split("/");
  // A hunt's run has several workloads, and they differ from night to night.
  return { checker, anomaly, shape: group, workload: "hunt" };
}
