import { checkOnlyWorkload } from "../../workloads/registry.ts";
import type { CheckerOptions } from "../checkers/catalog.ts";
import { createRealClock } from "../core/time/real-clock.ts";
import { unknownName } from "../core/unknown-name.ts";
import { HistoryWriter } from "../history/histories.ts";
import { caseOf } from "../run/case.ts";
import { finish } from "../run/finish.ts";
import { createRunFolder } from "../run/folder/run-folder.ts";
import { ALL_CAPABILITIES, firstSeed, planOf } from "../run/plan/plan.ts";
import { Journal } from "../run/runner/journal.ts";
import { unknownSystem } from "../system/user-systems.ts";
import { createRecorder, type Recorder } from "./recorder.ts";
import { requestOf } from "./run-options.ts";
import { type RunResult, resultOf, testCommand } from "./run-result.ts";

/** How to name, store and check a history that you record. */
export interface RecordingOptions extends CheckerOptions {
  /** The system's name in reports. Default: `recorded`. */
  readonly name?: string;
  /** The parent folder of run folders. Default: `results`. */
  readonly out?: string;
}

const OPTIONS = ["name", "out", "checkers", "model", "initial"];

/**
 * Records the operations of your own clients, and checks the history.
 * @param drive runs the clients and wraps each operation in `record`. The history ends when this function finishes.
 */
export async function recordHistory(
  options: RecordingOptions,
  drive: (history: Recorder) => unknown,
): Promise<RunResult> {
  const unknown = Object.keys(options).find((option) => !OPTIONS.includes(option));
  if (unknown !== undefined) throw unknownName("option", unknown, OPTIONS);
  const { name = "recorded", out } = options;
  const workload = checkOnlyWorkload("recorded", options);
  const system = unknownSystem(name);
  const runOptions = {
    system,
    workload,
    faults: "none",
    rate: 0,
    ...(out !== undefined && { out }),
  } as const;
  const { flags } = await requestOf(runOptions);
  const seed = firstSeed(flags);
  const planned = planOf(flags, seed, new Date(), ALL_CAPABILITIES, system, workload);
  const plan = { ...planned, nodes: [], reproduce: testCommand(seed) };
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
