import { mkdtempSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Driver } from "../../../cluster/driver.ts";
import { HarnessError, messageOf, UsageError } from "../../../core/errors.ts";
import { faultWindows } from "../../../core/faults/faults.ts";
import { makeFolder } from "../../../core/files/files.ts";
import type { History } from "../../../core/history/history.ts";
import type { Stall } from "../../../core/history/stalls.ts";
import type { ClientGroup } from "../../../core/plans/client-groups.ts";
import type { Plan } from "../../../core/plans/plan.ts";
import { resultsNamed } from "../../../core/verdicts/named-failure.ts";
import type { VerdictDocument } from "../../../core/verdicts/verdict-document.ts";
import type { RunData } from "../../../report/run-data.ts";
import { analyze } from "../../../run/analyze.ts";
import { execute } from "../../../run/execute.ts";
import { finish, type Recorded } from "../../../run/finish.ts";
import { createRunFolder, type RunFolder, writePlan } from "../../../run/folder/run-folder.ts";
import { fingerprintOf } from "../../fingerprint.ts";
import { commandToReplay } from "../../replay/command-to-replay.ts";
import { caseFor, type Subject } from "../../subject.ts";
import { failedGroupOf, firstMomentMs, type Pointer, suspectStalls } from "./timeline.ts";

/** A failed run, whose folder is temporary. */
export interface LiveFailure {
  /** The clients that saw the violation, if the plan has groups. */
  readonly group: ClientGroup | undefined;
  /** The time of the first wrong result. Undefined if only the end of the run showed the failure. */
  readonly atMs: number | undefined;
  /** As {@link suspectStalls} orders them. */
  readonly suspects: readonly Stall[];
  readonly plan: Plan;
  readonly folder: RunFolder;
  readonly execution: Recorded & { readonly history: History };
}

/** A run is `unknown` if it could not have shown the violation. */
export type Outcome = LiveFailure | "passed" | "unknown";

export interface LiveRun {
  readonly outcome: Outcome;
  /** The verdict, with the violation or the reason why it is unknown. */
  readonly text: string;
  /** The number of faults that took effect. */
  readonly injected: number;
}

interface LiveRunnerOptions {
  readonly driver: Driver;
  readonly subject: Subject;
  /** The results folder. */
  readonly out: string;
  /** The fingerprint or group to look for. Null: the first one that a run shows. */
  readonly fingerprint: string | null;
}

/** Runs plans in a temporary folder, and looks for one failure. */
export abstract class ScratchRuns<Kept> {
  fingerprint: string | null;
  /** The other violations that runs showed. */
  readonly others = new Set<string>();
  protected readonly scratch: string;
  readonly #out: string;
  #startedMs = 0;

  constructor(out: string, fingerprint: string | null) {
    this.#out = out;
    this.fingerprint = fingerprint;
    // The nodes' data must be on the same disk as in other runs. The system's temporary folder may be in memory.
    makeFolder(out);
    this.scratch = mkdtempSync(join(out, ".shrinking-"));
    process.once("exit", this.close);
  }

  /** @throws if the first run cannot start. Later, such a run is unknown. */
  abstract run(plan: Plan, interrupt: AbortSignal): Promise<LiveRun>;

  /** Makes the failure a run in the results folder. */
  abstract keep(failure: LiveFailure): Promise<Kept>;

  /** Removes the runs that were not kept. */
  readonly close = (): void => {
    process.off("exit", this.close);
    rmSync(this.scratch, { recursive: true, force: true });
  };

  /** The time names the folder of a run, so no two have the same. */
  protected started(given: Plan): Plan {
    const now = new Date();
    this.#startedMs = Math.max(this.#startedMs + 1, now.getTime());
    const plan = { ...given, startedAt: new Date(this.#startedMs).toISOString() };
    return { ...plan, reproduce: commandToReplay(plan, this.#out) };
  }

  protected moved({ folder: temporary, plan }: LiveFailure): RunFolder {
    const folder = createRunFolder(this.#out, plan);
    rmSync(folder.path, { recursive: true });
    renameSync(temporary.path, folder.path);
    writePlan(folder, plan);
    return folder;
  }
}

export function momentsOf(findings: readonly Pointer[], history: History, plan: Plan) {
  return {
    group: failedGroupOf(findings, history, plan),
    atMs: firstMomentMs(findings, history),
    suspects: suspectStalls(findings, history),
  };
}

/** Runs one plan at a time on real nodes. */
export class LiveRunner extends ScratchRuns<RunData> {
  readonly #options: LiveRunnerOptions;
  #hasRun = false;

  constructor(options: LiveRunnerOptions) {
    super(options.out, options.fingerprint);
    this.#options = options;
  }

  async run(given: Plan, interrupt: AbortSignal): Promise<LiveRun> {
    const { driver, subject } = this.#options;
    const plan = this.started(given);
    const folder = createRunFolder(this.scratch, plan);
    let run: LiveRun = { outcome: "unknown", text: "interrupted", injected: 0 };
    try {
      const testCase = caseFor(plan, subject);
      const quiet = { onOp() {}, onPhase() {}, log() {} };
      const execution = await execute({ testCase, driver, folder, interrupt, ...quiet });
      this.#hasRun = true;
      const { history } = execution;
      if (!interrupt.aborted) {
        const verdict = await analyze(history, testCase);
        const { outcome, text } = this.#outcomeOf(verdict, plan);
        const injected = faultWindows(history).length;
        if (outcome === "failed") {
          const [result] = Object.values(resultsNamed(verdict.checkers, this.fingerprint ?? ""));
          const moments = momentsOf(result?.findings ?? [], history, plan);
          return { outcome: { plan, folder, execution, ...moments }, text, injected };
        }
        run = { outcome, text, injected };
      }
    } catch (thrown) {
      const isExpected = thrown instanceof HarnessError || thrown instanceof UsageError;
      if (!isExpected || !(this.#hasRun || interrupt.aborted)) throw thrown;
      run = { ...run, text: `did not start: ${messageOf(thrown).split("\n")[0]}` };
    }
    rmSync(folder.path, { recursive: true, force: true });
    return run;
  }

  keep(failure: LiveFailure): Promise<RunData> {
    const { execution, plan } = failure;
    return finish(
      this.moved(failure),
      caseFor(plan, this.#options.subject),
      execution.history,
      execution,
    );
  }

  #outcomeOf(
    verdict: VerdictDocument,
    { isOneOfMany }: Plan,
  ): { outcome: "failed" | "passed" | "unknown"; text: string } {
    const seen = fingerprintOf(verdict);
    this.fingerprint ??= seen;
    const wanted = this.fingerprint ?? "";
    // Which of several anomalies comes first varies from run to run.
    if (Object.keys(resultsNamed(verdict.checkers, wanted)).length > 0)
      return { outcome: "failed", text: seen === null ? "did not recover" : "INVALID" };
    // A part of a hunt's plan need not test all that the whole did.
    const hasOnlyGaps = isOneOfMany && verdict.doubts?.length === 0;
    if (seen === null)
      return verdict.valid === true || hasOnlyGaps
        ? { outcome: "passed", text: verdict.valid === true ? "VALID" : "no violation" }
        : { outcome: "unknown", text: `UNKNOWN: ${verdict.reason}` };
    const { valid } = verdict.checkers[wanted.split("/")[0] ?? ""] ?? {};
    this.others.add(seen);
    const outcome = valid === "unknown" ? "unknown" : "passed";
    return { outcome, text: `INVALID, but with another violation: ${seen}` };
  }
}
