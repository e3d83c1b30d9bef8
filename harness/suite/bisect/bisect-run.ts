import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { HarnessError, UsageError } from "../../core/errors.ts";
import type { ResultLine } from "../../core/suites/results-log.ts";
import { perViolation, readResultsLog } from "../../core/suites/results-log.ts";
import { unknownName } from "../../core/unknown-name.ts";
import { plural } from "../../core/values/plural.ts";
import { shellWord } from "../../options/command-line.ts";
import { SuiteFolder } from "../suite-folder.ts";
import { type BisectResult, bisect, repeatsFor, type StepOutcome } from "./bisect.ts";
import type { BisectFlags } from "./bisect-flags.ts";
import { runCommand } from "./run-command.ts";

export interface Bisected extends BisectResult {
  readonly cell: string;
  readonly command: string;
  readonly repeats: number;
}

const RUN_LIMIT_MS = 30 * 60_000;

/**
 * Finds the first commit at which a suite job fails. Each commit is checked out in a separate work tree, built, and run
 * until the violation appears or enough runs have passed for its reproduction rate.
 * @throws UsageError if the job never failed, or if the good commit is not an ancestor of the bad one.
 */
export async function bisectJob(
  flags: BisectFlags,
  abort: AbortSignal,
  printStatus: (message: string) => void,
): Promise<Bisected> {
  const line = failingLine(flags);
  const rate = flags.reproductionRate ?? line.hits / line.tries;
  const { missed, repeats } = repeatsFor(rate);
  const command = `${flags.faultline} ${argumentsToRepeat(line, flags)}`;
  const commits = await commitsBetween(flags);
  const steps = Math.ceil(Math.log2(commits.length));
  printStatus(
    `${plural(commits.length - 2, "commit")} between, about ${plural(steps, "step")} of up to ${plural(repeats, "run")} each`,
  );
  printStatus(`  ${command}`);
  const test = async (commit: string): Promise<StepOutcome> => {
    const outcome = await testCommit(commit, { ...flags, command, repeats, abort });
    if (abort.aborted) throw new HarnessError("The bisection was interrupted.");
    printStatus(`  ${commit.slice(0, 10)} ${outcome}`);
    return outcome;
  };
  return { ...(await bisect(commits, missed, test)), cell: line.cell, command, repeats };
}

/** Returns the most recent violation of the given job or fingerprint. */
function failingLine({ job, out, suite }: BisectFlags): ResultLine {
  const log = readResultsLog(new SuiteFolder(out, suite).log);
  const failed = log
    .filter(({ fingerprint }) => fingerprint !== null)
    .flatMap((it) => perViolation(it).toReversed());
  const line = failed.findLast((each) => each.cell === job || each.fingerprint === job);
  if (line) return line;
  throw unknownName("failing job or fingerprint", job, [
    ...new Set(failed.flatMap((each) => [each.cell, each.fingerprint ?? ""])),
  ]);
}

/** A hunt's run is replayed from its folder, which is outside the checkout. */
function argumentsToRepeat(
  { driver, result, why }: ResultLine,
  { out, suite }: BisectFlags,
): string {
  if (why !== "hunt") return result.reproduce.replace(/^npx faultline /, "");
  return `replay ${shellWord(resolve(out, suite, result.folder ?? ""))} --on ${driver}`;
}

/** Returns the commits from the good one to the bad one, inclusive and oldest first. */
async function commitsBetween({ bad, good }: BisectFlags): Promise<readonly string[]> {
  const list = await runCommand(`git rev-list --reverse --ancestry-path "$GOOD..$BAD"`, {
    cwd: process.cwd(),
    env: { GOOD: good, BAD: bad },
    limitMs: RUN_LIMIT_MS,
  });
  const commits = list.stdout.split("\n").filter((each) => each !== "");
  if (list.exitCode === 0 && commits.length > 0) {
    return [good, ...commits];
  }
  throw new UsageError(`No commits lead from --good ${good} to --bad ${bad}`, {
    hint: list.stderr.trim() || "The good commit must be an ancestor of the bad commit.",
  });
}

interface StepOptions extends Pick<BisectFlags, "build"> {
  readonly command: string;
  readonly repeats: number;
  readonly abort: AbortSignal;
}

async function testCommit(commit: string, options: StepOptions): Promise<StepOutcome> {
  const { abort, build, command, repeats } = options;
  const folder = mkdtempSync(join(tmpdir(), "faultline-bisect-"));
  const checkout = join(folder, "checkout");
  const sh = (text: string, cwd: string) =>
    runCommand(text, {
      cwd,
      env: { COMMIT: commit, CHECKOUT: checkout },
      limitMs: RUN_LIMIT_MS,
      abort,
    });
  try {
    const made = await sh(`git worktree add --detach --quiet "$CHECKOUT" "$COMMIT"`, process.cwd());
    if (made.exitCode !== 0) throw new HarnessError(`Cannot check out ${commit}: ${made.stderr}`);
    if ((await sh(build, checkout)).exitCode !== 0) return "skip";
    let checked = 0;
    for (let run = 0; run < repeats && !abort.aborted; run++) {
      const { exitCode } = await sh(command, checkout);
      if (exitCode === 1) return "bad";
      if (exitCode === 0 || exitCode === 2) checked++;
    }
    return checked === repeats ? "good" : "skip";
  } finally {
    await runCommand(`git worktree remove --force "$CHECKOUT"`, {
      cwd: process.cwd(),
      env: { CHECKOUT: checkout },
      limitMs: RUN_LIMIT_MS,
    });
    rmSync(folder, { recursive: true, force: true });
  }
}
