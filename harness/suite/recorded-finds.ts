import { existsSync, readFileSync, statSync } from "node:fs";
import { join, relative } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { JobAttempt, JobFind } from "../core/suites/job-result.ts";
import { groupName } from "../core/verdicts/failure-groups.ts";
import { failuresIn } from "../core/verdicts/named-failure.ts";
import { groupOf } from "../hunt/fingerprint.ts";
import { listRuns, runPaths } from "../run/folder/list-runs.ts";
import { huntViolation } from "./hunt-job.ts";
import { type Verdict, verdictsIn, violationIn } from "./result-of.ts";

/** The violations in a job's run folders, which outlast its process. Create this before the process starts. */
export class RecordedFinds {
  readonly finds: JobFind[] = [];
  readonly #root: string;
  readonly #outs: readonly string[];
  readonly #isHunt: boolean;
  /** The run folders that were read, or that belong to an older suite run. */
  readonly #done = new Set<string>();

  /** @param outs the job's output folders, under the suite folder `root`. */
  constructor(root: string, outs: readonly string[], { args, suiteStartedAt = "" }: JobAttempt) {
    this.#root = root;
    this.#outs = outs;
    this.#isHunt = args[0] === "hunt";
    for (const out of outs.filter(existsSync))
      for (const { path, startedAt } of listRuns(out, 0))
        if (startedAt < suiteStartedAt) this.#done.add(join(out, path));
  }

  /** Reads the new verdicts. @returns the folders that have a history, but no verdict. */
  read(): readonly string[] {
    // Shrinking tries its candidates in a hidden folder.
    const folders = this.#outs.filter(existsSync).flatMap((out) =>
      runPaths(out)
        .filter((it) => !it.startsWith("."))
        .map((it) => join(out, it)),
    );
    const open = () => folders.filter((it) => !this.#done.has(it));
    const has = (folder: string, name: string) =>
      statSync(join(folder, name), { throwIfNoEntry: false })?.size;
    for (const folder of open())
      if (has(folder, "verdict.json"))
        this.add(folder, readFileSync(join(folder, "verdict.json"), "utf8"));
    return open().filter((it) => has(it, "history.jsonl"));
  }

  /** Adds the verdict of a run folder, if `json` is one. */
  add(folder: string, json: string): void {
    const [verdict] = verdictsIn(json);
    if (!verdict) return;
    this.#done.add(folder);
    if (verdict.valid !== false) return;
    const { reproduce, seed } = verdict;
    for (const find of findsIn(verdict, this.#isHunt))
      if (!this.finds.some((it) => isDeepStrictEqual(it.violation, find.violation)))
        this.finds.push({ ...find, reproduce, seed, folder: relative(this.#root, folder) });
  }
}

/** Named and ordered as the job itself would report them, so that their fingerprints are the same. */
function findsIn(
  verdict: Verdict,
  isHunt: boolean,
): readonly Pick<JobFind, "reason" | "violation">[] {
  const finds = Object.entries(verdict.checkers).flatMap(([checker, result]) => {
    const all = result.valid === false ? failuresIn(result) : [];
    const anomalies = new Set(all.map((it) => it.anomaly));
    // A cycle that also has an edge of real time or of one process is a variant of the plain one.
    const distinct = all.filter(
      (it) => !anomalies.has(/^(.+)-(process|realtime)$/.exec(it.anomaly)?.[1] ?? ""),
    );
    return distinct.map((finding) => {
      const group = groupName(checker, finding);
      const violation = isHunt
        ? huntViolation(groupName(checker, { anomaly: finding.anomaly }), group)
        : violationIn(verdict, `${checker}/${finding.anomaly}`);
      return { violation, reason: finding.message, isFirst: group === groupOf(verdict) };
    });
  });
  return finds
    .sort((a, b) => Number(b.isFirst) - Number(a.isFirst))
    .map(({ isFirst: _, ...find }) => find);
}
