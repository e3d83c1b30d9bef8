import type { Driver } from "../../../cluster/driver.ts";
import type { ServerEndpoint } from "../../../cluster/server/endpoint.ts";
import type { Server } from "../../../cluster/server/server.ts";
import { HarnessError } from "../../../core/errors.ts";
import type { NodeId } from "../../../core/ids.ts";
import type { Plan } from "../../../core/plans/plan.ts";
import { createRealClock } from "../../../core/time/real-clock.ts";
import { sleep } from "../../../core/time/waiting.ts";
import { overridden } from "../../../core/values/overridden.ts";
import { runCase } from "../../../hunt/run-case.ts";
import { caseOf } from "../../../run/case.ts";
import { openRunFolder, runPath } from "../../../run/folder/run-folder.ts";
import type { RunFlags } from "../../../run/plan/run-request.ts";
import type { System } from "../../../system/system.ts";
import type { Finding } from "../finding.ts";
import type { ClientCalls } from "./client-calls.ts";
import { ClusterTrial } from "./cluster-trial.ts";
import { fullDiskIn } from "./full-disk.ts";

const POLL_MS = 500;

export interface TrialSetup {
  readonly calls: ClientCalls;
  readonly driver: Driver;
  readonly endpoints: ReadonlyMap<NodeId, ServerEndpoint>;
  readonly flags: RunFlags;
  readonly interrupt: AbortSignal;
  readonly log: (message: string) => void;
  readonly server: Server;
  readonly system: System;
}

interface Tried {
  readonly findings: readonly Finding[];
  /** Whether anything further would only repeat the same problem. */
  readonly isFinal: boolean;
}

/**
 * Runs one plan on a new cluster. A full disk ends it at once.
 * @param triesCluster whether to go on to the probes, the admin operations and a restart, once the workloads have run.
 */
export async function tryPlan(
  plan: Plan,
  setup: TrialSetup,
  triesCluster: () => boolean,
): Promise<Tried> {
  const folder = openRunFolder(runPath(setup.flags.out, plan));
  const [full, done] = [new AbortController(), new AbortController()];
  const watch = async (): Promise<void> => {
    const clock = createRealClock();
    while (!done.signal.aborted && !fullDiskIn(folder, plan))
      await sleep(clock, POLL_MS, done.signal);
    full.abort();
  };
  const watching = watch().catch(() => {});
  const tried = await runTrial(plan, setup, triesCluster, full.signal).finally(() => done.abort());
  await watching;
  const disk = fullDiskIn(folder, plan);
  return disk ? { findings: [disk], isFinal: true } : tried;
}

export function workloadsOf(plan: Plan): readonly string[] {
  return plan.groups?.map((it) => it.workload) ?? [plan.workload];
}

async function runTrial(
  plan: Plan,
  setup: TrialSetup,
  triesCluster: () => boolean,
  full: AbortSignal,
): Promise<Tried> {
  const { calls, driver, flags, log, server, system } = setup;
  // A run that is interrupted during its start discards its logs.
  const fullAfterStart = new AbortController();
  const interrupt = AbortSignal.any([setup.interrupt, fullAfterStart.signal]);
  const findings: Finding[] = [];
  const stage: Driver["stage"] = (...staged) => {
    const inner = driver.stage(...staged);
    const { capabilities } = driver;
    const trial = new ClusterTrial({ ...inner, ...setup, capabilities, interrupt, plan });
    // Only new processes and containers can be removed at any moment of their start.
    const isRemovable = plan.driver !== "kubernetes" && !server.existing;
    const abandon = () => void (isRemovable && inner.cluster.stop().catch(() => {}));
    const cluster = overridden(inner.cluster, {
      async start() {
        full.addEventListener("abort", abandon);
        await inner.cluster.start().finally(() => full.removeEventListener("abort", abandon));
        if (full.aborted) throw new HarnessError("A node's disk is full");
        full.addEventListener("abort", () => fullAfterStart.abort());
        await trial.awaitLeader();
      },
      openSession: () => calls.watch(inner.cluster.openSession()),
      // Admin operations come after the run, because they may need its tables.
      stop: async () => {},
    });
    const thenTry = async <T>(run: () => Promise<T>): Promise<T> => {
      const history = await run();
      if (triesCluster()) findings.push(...(await trial.run(calls.lastRead)));
      return history;
    };
    return {
      ...inner,
      cluster,
      play: (run) => inner.play(() => thenTry(run).finally(() => inner.cluster.stop())),
    };
  };
  calls.startCluster();
  try {
    const observers = { interrupt, log };
    const { data, folder } = await runCase(
      caseOf(plan, system),
      { ...driver, stage },
      flags,
      observers,
    );
    const { problems, reason, valid } = data.verdict;
    const [why = valid === true ? null : reason] = problems;
    const names = workloadsOf(plan).join(", ");
    const fix = `No fault was injected. The report and the logs are in ${folder.path}`;
    findings.push(
      why === null
        ? { name: "workloads", state: "ok", message: `${names}: valid without faults` }
        : { name: "workloads", state: "missing", message: `${names}: ${why}`, fix },
    );
    return { findings, isFinal: problems.length > 0 };
  } catch (thrown) {
    if (full.aborted) return { findings, isFinal: true };
    if (!(thrown instanceof HarnessError)) throw thrown;
    const { hint: fix = "Check command, ports and ready.", message } = thrown;
    return {
      findings: [...findings, { name: "start", state: "missing", message, fix }],
      isFinal: true,
    };
  }
}
