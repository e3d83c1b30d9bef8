import { mkdtempSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { HarnessError, messageOf, UsageError } from "../../core/errors.ts";
import type { History } from "../../core/history/history.ts";
import { notedLines } from "../../core/history/notes.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import type { Plan } from "../../core/plans/plan.ts";
import type { VerdictDocument } from "../../core/verdicts/verdict-document.ts";
import { makeFolder } from "../../history/files.ts";
import type { RunData } from "../../report/run-data.ts";
import { analyze } from "../../run/analyze.ts";
import type { Driver } from "../../run/drivers/driver.ts";
import { type Execution, execute } from "../../run/execute.ts";
import { finish } from "../../run/finish.ts";
import { createRunFolder, type RunFolder } from "../../run/folder/run-folder.ts";
import { fingerprintOf } from "../fingerprint.ts";
import { commandToReplay } from "../replay/command-to-replay.ts";
import { caseFor, type Subject } from "../subject.ts";
import type { Failure } from "./trials.ts";

/** A failed run on real nodes, whose folder is temporary. */
export interface LiveFailure extends Failure {
  readonly plan: Plan;
  readonly folder: RunFolder;
  readonly execution: Execution;
}

export interface LiveRunnerOptions {
  readonly driver: Driver;
  readonly subject: Subject;
  /** The results folder. */
  readonly out: string;
  /** The violation to look for. Null: the first one that a run shows. */
  readonly fingerprint: string | null;
  readonly printStatus: (message: string) => void;
}

/** Runs plans on real nodes, in a temporary folder, and looks for one violation. */
export class LiveRunner {
  fingerprint: string | null;
  /** The other violations that runs showed. */
  readonly others = new Set<string>();
  readonly #options: LiveRunnerOptions;
  readonly #scratch: string;
  #hasRun = false;

  constructor(options: LiveRunnerOptions) {
    this.#options = options;
    this.fingerprint = options.fingerprint;
    // The nodes' data must be on the same disk as in other runs. The system's temporary folder may be in memory.
    makeFolder(options.out);
    this.#scratch = mkdtempSync(join(options.out, ".shrinking-"));
    process.once("exit", this.close);
  }

  /** @throws if the first run cannot start. Later, such a run counts as one that did not fail. */
  async run(given: Plan, interrupt: AbortSignal): Promise<LiveFailure | null> {
    const { driver, out, printStatus, subject } = this.#options;
    const started = { ...given, startedAt: new Date().toISOString() };
    const plan = { ...started, reproduce: `${commandToReplay(started, out)} --on ${given.driver}` };
    const folder = createRunFolder(this.#scratch, plan);
    try {
      const testCase = caseFor(plan, subject);
      const quiet = { onOp() {}, onPhase() {}, log() {} };
      const execution = await execute({ testCase, driver, folder, interrupt, ...quiet });
      this.#hasRun = true;
      const { history } = execution;
      const lines = interrupt.aborted ? null : this.#linesOf(await analyze(history, testCase));
      if (lines !== null) return { plan, folder, execution, atMs: violatedAtMs(lines, history) };
    } catch (thrown) {
      const isExpected = thrown instanceof HarnessError || thrown instanceof UsageError;
      if (!isExpected || !(this.#hasRun || interrupt.aborted)) throw thrown;
      printStatus(`A run did not start: ${messageOf(thrown).split("\n")[0]}`);
    }
    rmSync(folder.path, { recursive: true, force: true });
    return null;
  }

  /** Makes the failure a run in the results folder, with its reports. */
  async keep({ execution, folder: temporary, plan }: LiveFailure): Promise<RunData> {
    const { out, subject } = this.#options;
    const folder = createRunFolder(out, plan);
    rmSync(folder.path, { recursive: true });
    renameSync(temporary.path, folder.path);
    return finish(folder, caseFor(plan, subject), execution.history, execution);
  }

  /** Removes the runs that were not kept. */
  readonly close = (): void => {
    process.off("exit", this.close);
    rmSync(this.#scratch, { recursive: true, force: true });
  };

  /** The history lines of each counterexample for the violation. Null if the run does not show it. */
  #linesOf(verdict: VerdictDocument): readonly (readonly number[])[] | null {
    const seen = fingerprintOf(verdict);
    if (seen === null) return null;
    this.fingerprint ??= seen;
    // Which of several anomalies comes first varies from run to run.
    const [checker = "", anomaly] = this.fingerprint.split("/");
    const { findings = [], valid } = verdict.checkers[checker] ?? {};
    const same = findings.filter((it) => it.anomaly === anomaly);
    if (valid === false && (same.length > 0 || seen === this.fingerprint))
      return same.map(({ ops }) => ops);
    this.others.add(seen);
    return null;
  }
}

/** When the earliest counterexample was complete. Final reads are ignored, because they only reveal an earlier loss. */
function violatedAtMs(
  counterexamples: readonly (readonly number[])[],
  history: History,
): number | null {
  const final = notedLines(history).find(({ note }) => note.note === "final-phase")?.op.index;
  const ends = counterexamples.flatMap((lines) => {
    const before = lines.filter((line) => final === undefined || line < final);
    const last = before.reduce((a, b) => Math.max(a, b), -1);
    return history.ops[last]?.time ?? [];
  });
  return ends.length === 0 ? null : ends.reduce((a, b) => Math.min(a, b)) / NS_PER_MS;
}
