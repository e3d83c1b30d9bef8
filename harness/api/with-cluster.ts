import type { ServerEndpoint } from "../cluster/server/server.ts";
import { HistoryWriter } from "../history/history-writer.ts";
import { caseOf } from "../run/case.ts";
import { openDriver } from "../run/drivers/open-driver.ts";
import { finish } from "../run/finish.ts";
import { createRunFolder } from "../run/folder/run-folder.ts";
import { ALL_CAPABILITIES, firstSeed, planOf } from "../run/plan/plan.ts";
import { Journal } from "../run/runner/journal.ts";
import { RunClock } from "../run/runner/run-clock.ts";
import { testCommand } from "./command-to-repeat.ts";
import { type FaultsByHand, faultsByHand } from "./faults-by-hand.ts";
import { type Judgement, judgingWorkload } from "./judge.ts";
import { listening } from "./listening.ts";
import { createRecorder, type Recorder } from "./recorder.ts";
import { type RunOptions, requestOf } from "./run-options.ts";
import { type RunResult, resultOf } from "./run-result.ts";

/** Which cluster, and by what is judged what the test records. */
export interface ClusterOptions
  extends Judgement,
    Pick<RunOptions, "log" | "nodeCount" | "on" | "out" | "seed" | "settings" | "system"> {}

/** A cluster that a test drives itself. */
export interface TestCluster extends FaultsByHand, Recorder {
  /** Where its nodes answer clients. */
  readonly nodes: readonly ServerEndpoint[];
}

/**
 * Starts a cluster for a test that drives and breaks it by hand. When `use` has ended, or thrown, all faults are healed and the
 * cluster is gone.
 *
 * @returns the verdict on what was recorded.
 * @throws what `use` throws; HarnessError where nodes do not start.
 */
export async function withCluster(
  options: ClusterOptions,
  use: (cluster: TestCluster) => unknown,
): Promise<RunResult> {
  const { checkers: _, initial: __, model: ___, ...asked } = options;
  const workload = judgingWorkload("by-hand", options);
  const given = await requestOf({ ...asked, workload, nemesis: "none", rate: 0 });
  const { flags } = given;
  const { endpointOf, system } = listening(given.system);
  const { on } = flags;
  const say = options.log ?? (() => {});
  const { nodes, settings } = planOf(flags, 0, new Date(), ALL_CAPABILITIES, system, workload);
  const driver = await openDriver(system, { on, nodeCount: nodes.length, settings, say });
  const seed = firstSeed(flags);
  const drawn = planOf(flags, seed, new Date(), driver.abilities, system, workload);
  const plan = { ...drawn, reproduce: testCommand(seed) };
  const folder = createRunFolder(flags.out, plan);
  const testCase = caseOf(plan, system, workload);
  const stage = driver.stage(testCase, folder);
  const writer = new HistoryWriter(folder.file("history.jsonl"));
  const clock = new RunClock(stage.clock);
  const journal = new Journal(clock, (op) => writer.append(op));
  const { cluster } = stage;
  cluster.onIncident((incident) => journal.note({ note: "incident", ...incident }));
  await stage.play(async () => {
    try {
      await cluster.start();
      clock.begin();
      journal.note({ note: "began", realtimeMs: Date.now() });
      const faults = faultsByHand({ cluster, endpointOf, journal, seed });
      try {
        await use({ ...faults, ...createRecorder(journal), nodes: nodes.map(endpointOf) });
      } finally {
        await faults.heal();
      }
    } finally {
      await cluster.stop();
      journal.note({ note: "finished", messages: cluster.messageCounts() });
      writer.close();
    }
  });
  const problems = writer.problem === null ? [] : [writer.problem];
  return resultOf(await finish(folder, testCase, journal.history(), { problems }), folder);
}
