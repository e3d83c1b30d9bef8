import { createRealClock } from "../core/real-clock.ts";
import { HistoryWriter } from "../history/history-writer.ts";
import { caseOf } from "../run/case.ts";
import { finish } from "../run/finish.ts";
import { createRunFolder } from "../run/folder/run-folder.ts";
import { ALL_CAPABILITIES, firstSeed, planOf } from "../run/plan/plan.ts";
import { Journal } from "../run/runner/journal.ts";
import { unknownSystem } from "../system/user-systems.ts";
import { testCommand } from "./command-to-repeat.ts";
import { type Judgement, judgingWorkload } from "./judge.ts";
import { createRecorder, type Recorder } from "./recorder.ts";
import { requestOf } from "./run-options.ts";
import { type RunResult, resultOf } from "./run-result.ts";

/** By what the recorded history is judged. */
export interface RecordingOptions extends Judgement {
  /** What reports call it. Left out: `recorded`. */
  readonly name?: string;
  /** Where run folders go; left out: `results`. */
  readonly out?: string;
}

/**
 * Records what a test's own clients do, and judges it.
 *
 * @param drive lets them work, with each operation in `record`; the history ends when it does.
 */
export async function recordHistory(
  options: RecordingOptions,
  drive: (history: Recorder) => unknown,
): Promise<RunResult> {
  const { name = "recorded", out } = options;
  const workload = judgingWorkload("recorded", options);
  const system = unknownSystem(name);
  const asked = {
    system,
    workload,
    nemesis: "none",
    rate: 0,
    ...(out !== undefined && { out }),
  } as const;
  const { flags } = await requestOf(asked);
  const seed = firstSeed(flags);
  const drawn = planOf(flags, seed, new Date(), ALL_CAPABILITIES, system, workload);
  const plan = { ...drawn, nodes: [], reproduce: testCommand(seed) };
  const folder = createRunFolder(flags.out, plan);
  const writer = new HistoryWriter(folder.file("history.jsonl"));
  const clock = createRealClock();
  const journal = new Journal(clock, (op) => writer.append(op));
  journal.note({ note: "began", realtimeMs: Date.now() });
  try {
    await drive(createRecorder(journal));
  } finally {
    journal.note({ note: "finished", messages: null });
    writer.close();
  }
  const testCase = caseOf(plan, system, workload);
  const problems = writer.problem === null ? [] : [writer.problem];
  return resultOf(await finish(folder, testCase, journal.history(), { problems }), folder);
}
