import { mkdtempSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Driver } from "../../../cluster/driver.ts";
import { HarnessError, messageOf, UsageError } from "../../../core/errors.ts";
import { faultWindows } from "../../../core/faults/faults.ts";
import { makeFolder } from "../../../core/files/files.ts";
import type { Stall } from "../../../core/history/stalls.ts";
import type { ClientGroup } from "../../../core/plans/client-groups.ts";
import type { Plan } from "../../../core/plans/plan.ts";
import { resultsNamed } from "../../../core/verdicts/named-failure.ts";
import type { VerdictDocument } from "../../../core/verdicts/verdict-document.ts";
import type { RunData } from "../../../report/run-data.ts";
import { analyze } from "../../../run/analyze.ts";
import { type Execution, execute } from "../../../run/execute.ts";
import { finish } from "../../../run/finish.ts";
import { createRunFolder, type RunFolder, writePlan } from "../../../run/folder/run-folder.ts";
import { fingerprintOf } from "../../fingerprint.ts";
import { commandToReplay } from "../../replay/command-to-replay.ts";
import { traceWithSources } from "../../simulate.ts";
import { caseFor, type Subject } from "../../subject.ts";
import { failedGroupOf, firstMomentMs, suspectStalls } from "./timeline.ts";

/** A failed run on real nodes, whose folder is temporary. */
export interface LiveFailure {
  /** The clients that saw the violation, if the plan has groups. */
  readonly group: ClientGroup | undefined;
  /** The time of the first wrong result. Undefined if only the end of the run showed the failure. */
  readonly atMs: number | undefined;
  /** As {@link suspectStalls} orders them. */
  readonly suspects: readonly Stall[];
  readonly plan: Plan;
  readonly folder: RunFolder;
  readonly execution: Execution;
}

/** A run is `unknown` if it could not have shown the violation. */
export type Outcome = LiveFailure | "passed" | "unknown";

interface LiveRun {
  readonly outcome: Outcome;
  /** The verdict, with the violation or the reason why it is unknown. */
  readonly text: string;
  /** The number of faults that took effect. */
  readonly injected: number;
}

export interface LiveRunnerOptions {
  readonly driver: Driver;
  readonly subject: Subject;
  /** The results folder. */
  readonly out: string;
  /** The fingerprint or group to look for. Null: the first one that a run shows. */
  readonly fingerprint: string | null;
}

/**
 * Runs plans on a cluster, in a temporary folder, and looks for one violation. In the simulator, a like violation
 * will do, and it turns to another violation that occurs twice before the wanted one has occurred at all.
 */
export class LiveRunner {
  fingerprint: string | null;
  /** The other violations that runs showed. */
  readonly others = new Set<string>();
  readonly #options: LiveRunnerOptions;
  readonly #scratch: string;
  #hasRun = false;
  #hasFailed = false;

  constructor(options: LiveRunnerOptions) {
    this.#options = options;
    this.fingerprint = options.fingerprint;
    // The nodes' data must be on the same disk as in other runs. The system's temporary folder may be in memory.
    makeFolder(options.out);
    this.#scratch = mkdtempSync(join(options.out, ".shrinking-"));
    process.once("exit", this.close);
  }

  /** @throws if the first run cannot start. Later, such a run is unknown. */
  async run(given: Plan, interrupt: AbortSignal): Promise<LiveRun> {
    const { driver, out, subject } = this.#options;
    const started = { ...given, startedAt: new Date().toISOString() };
    const plan = { ...started, reproduce: commandToReplay(started, out) };
    const folder = createRunFolder(this.#scratch, plan);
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
          const [result] = [this.fingerprint, fingerprintOf(verdict)].flatMap((name) =>
            Object.values(resultsNamed(verdict.checkers, name ?? "")),
          );
          const group = failedGroupOf(result?.findings ?? [], history, plan);
          const atMs = firstMomentMs(result?.findings ?? [], history);
          const suspects = suspectStalls(result?.findings ?? [], history);
          return { outcome: { plan, folder, execution, group, atMs, suspects }, text, injected };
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

  /** Makes the failure a run in the results folder, with its reports. */
  async keep({ execution, folder: temporary, plan }: LiveFailure): Promise<RunData> {
    const { out, subject } = this.#options;
    const folder = createRunFolder(out, plan);
    rmSync(folder.path, { recursive: true });
    renameSync(temporary.path, folder.path);
    writePlan(folder, plan);
    const again = { subject, realtime: Date.now };
    const withSources =
      plan.driver === "sim" ? traceWithSources.bind(null, plan, again) : undefined;
    const recorded = { ...execution, withSources };
    const data = await finish(folder, caseFor(plan, subject), execution.history, recorded);
    if (Object.keys(resultsNamed(data.verdict.checkers, this.fingerprint ?? "")).length === 0)
      this.fingerprint = fingerprintOf(data.verdict) ?? this.fingerprint;
    return data;
  }

  /** Removes the runs that were not kept. */
  readonly close = (): void => {
    process.off("exit", this.close);
    rmSync(this.#scratch, { recursive: true, force: true });
  };

  #outcomeOf(
    verdict: VerdictDocument,
    { driver, isOneOfMany }: Plan,
  ): { outcome: "failed" | "passed" | "unknown"; text: string } {
    const seen = fingerprintOf(verdict);
    this.fingerprint ??= seen;
    const shows = (name: string | null): boolean =>
      Object.keys(resultsNamed(verdict.checkers, name ?? "")).length > 0;
    // One bug has many symptoms, and a simulated hunt often meets a rare one first.
    const isUsual = driver === "sim" && seen !== null && this.others.has(seen);
    if (isUsual && !this.#hasFailed && !shows(this.fingerprint)) {
      this.others.delete(seen);
      this.fingerprint = seen;
    }
    const wanted = this.fingerprint ?? "";
    const isAlike = driver === "sim" && seen !== null && isSymptomOf(wanted, seen);
    this.#hasFailed ||= shows(wanted) || isAlike;
    // Which of several anomalies comes first varies from run to run.
    if (shows(wanted) || isAlike)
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

/** The audit finds the damage that a client would have read only after later faults. */
function isSymptomOf(wanted: string, seen: string): boolean {
  const [own = "", other] = [wanted, seen].map((it) => it.split("/")[0]);
  return own === other || (other === "audit" && !["availability", "logs", "nodes"].includes(own));
}
