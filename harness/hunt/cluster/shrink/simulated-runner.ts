import { rmSync } from "node:fs";
import { join, relative } from "node:path";
import type { Plan } from "../../../core/plans/plan.ts";
import type { Signature } from "../../../core/verdicts/finding-names.ts";
import { readHistoryFile } from "../../../history/histories.ts";
import { openRunFolder } from "../../../run/folder/run-folder.ts";
import { type CoveredSites, union } from "../../code-coverage/covered-sites.ts";
import { functionsOnlyIn } from "../../code-coverage/suspects.ts";
import type { ClusterRunner } from "../cluster-run.ts";
import { likeOf } from "../findings/failures.ts";
import type { SavedFailure } from "../findings/findings.ts";
import { errorOf } from "../hunt-runs.ts";
import { type LiveFailure, type LiveRun, momentsOf, ScratchRuns } from "./runner.ts";

interface Options {
  readonly execute: ClusterRunner;
  /** The results folder. */
  readonly out: string;
  /** Default: the first failure that a run shows. */
  readonly wanted: Signature | undefined;
  /** The code that ran in passing runs. Default: no coverage is collected. */
  readonly passed?: CoveredSites | undefined;
}

/** Simulates plans, several at a time, and looks for a failure in which the same thing went wrong. */
export class SimulatedRunner extends ScratchRuns<SavedFailure> {
  readonly #options: Options;
  readonly #failures = new Map<string, SavedFailure>();
  readonly #failed: CoveredSites[] = [];
  #wanted: Signature | undefined;
  #passed: CoveredSites;
  #hasRun = false;

  constructor(options: Options, fingerprint: string | null = null) {
    super(options.out, fingerprint);
    this.#options = options;
    this.#wanted = options.wanted;
    this.#passed = options.passed ?? {};
  }

  async run(given: Plan, interrupt: AbortSignal): Promise<LiveRun> {
    const { execute, passed } = this.#options;
    const plan = this.started({ ...given, isShrunk: true });
    const run = await execute({ plan, out: this.scratch, covered: passed }, { interrupt });
    const { covered = {}, error, failures, folder: path, summary } = run;
    if (error && !run.isSkipped && !this.#hasRun && !interrupt.aborted) throw errorOf(error);
    this.#hasRun = true;
    this.#wanted ??= failures[0];
    const failure = this.#wanted && likeOf(this.#wanted, failures);
    const injected = summary.faultCount;
    if (failure && path && !interrupt.aborted) {
      this.#failed.push(covered);
      this.#failures.set(path, { ...failure, plan, folder: path, hash: summary.hash });
      const { history } = readHistoryFile(join(path, "history.jsonl"));
      const execution = { history, problems: [] };
      const outcome = {
        ...momentsOf([failure], history, plan),
        plan,
        execution,
        folder: openRunFolder(path),
      };
      return { outcome, injected, text: failure.isViolation ? "INVALID" : "did not recover" };
    }
    if (!interrupt.aborted) this.#passed = union(this.#passed, covered);
    if (path) rmSync(path, { recursive: true, force: true });
    for (const { fingerprint } of failures) this.others.add(fingerprint);
    if (failures[0])
      return { outcome: "passed", injected, text: `another failure: ${failures[0].symptom}` };
    // A part of a plan need not test all that the whole did, so gaps do not matter.
    if (summary.evidence?.doubt !== null)
      return { outcome: "unknown", injected, text: `UNKNOWN: ${summary.reason}` };
    return { outcome: "passed", injected, text: summary.valid === true ? "VALID" : "no violation" };
  }

  /** The report of the kept run has no details yet. */
  async keep(failed: LiveFailure): Promise<SavedFailure> {
    const failure = this.#failures.get(failed.folder.path) as SavedFailure;
    const { consequences, fingerprint, group, isViolation } = failure;
    const isShown = (name: string) =>
      this.fingerprint !== null && name.startsWith(this.fingerprint);
    if (![group, ...consequences].some(isShown))
      this.fingerprint = isViolation ? fingerprint : group;
    return { ...failure, plan: failed.plan, folder: relative("", this.moved(failed).path) };
  }

  suspectFunctions(): readonly string[] {
    return functionsOnlyIn(this.#failed, this.#passed);
  }
}
