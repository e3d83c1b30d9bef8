// The entry of hunts on real nodes and on simulated binaries. `search.ts` chooses the runs. `hunt-runs.ts` keeps real
// clusters busy, and `runs-in-order.ts` simulated ones.

import { join, resolve } from "node:path";
import { displayFaultName } from "../../core/faults/fault-types.ts";
import { appendTo, assertWritable, makeFolder, writeWhole } from "../../core/files/files.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import type { Plan } from "../../core/plans/plan.ts";
import type { Clock } from "../../core/time/clock.ts";
import { createRealClock } from "../../core/time/real-clock.ts";
import { withFirstEpisodes } from "../../run/early-end.ts";
import { namedAfter, pointLatestAt } from "../../run/folder/run-folder.ts";
import { traitsOf } from "../../system/node-traits.ts";
import { HuntCoverage } from "../code-coverage/hunt-coverage.ts";
import type { HuntReport } from "../report.ts";
import { openRuns } from "../run-case.ts";
import { Tally } from "../tally.ts";
import {
  clusterReport,
  introduction,
  pageOf,
  progressLine,
  runLine,
  skipLine,
} from "./cluster-report.ts";
import { type ClusterHunt, staysInThisProcess } from "./cluster-request.ts";
import { type ClusterRun, type ClusterRunner, runClusterJob } from "./cluster-run.ts";
import { findCauses } from "./findings/causes.ts";
import { Findings } from "./findings/findings.ts";
import { sightingLines } from "./findings/text.ts";
import { huntRuns, type RunsOptions } from "./hunt-runs.ts";
import { addRun, type ClusterOutcome } from "./outcome.ts";
import { Pruner } from "./pruning.ts";
import { RunProcesses } from "./run-processes.ts";
import { huntRunsInOrder } from "./runs-in-order.ts";
import { type PlannedRun, Search } from "./search.ts";
import { usualPlan } from "./search-space.ts";
import { openStore } from "./store.ts";

const PAGE_INTERVAL_MS = 30_000;

export interface ClusterHuntObservers {
  /** Ends the runs in progress. What was found is kept. */
  readonly interrupt: AbortSignal;
  readonly printStatus: (message: string) => void;
  /** Receives the progress line as a function of the time, or null once the search is over. */
  readonly show?: (line: (() => string) | null) => void;
}

/**
 * Searches, shrinks what it found, and writes the hunt's page.
 * @param remote executes the runs. Default: this machine does.
 */
export async function huntCluster(
  hunt: ClusterHunt,
  observers: ClusterHuntObservers,
  remote?: ClusterRunner,
): Promise<HuntReport> {
  const { interrupt, printStatus, show } = observers;
  const { run: flags, subject } = hunt;
  const { context, out, registry } = flags;
  assertWritable(out);
  // This builds any images, which does not count against the budget. The search decides which runs have an audit.
  const { driver } = await openRuns({ ...flags, auditTimeout: undefined }, subject, printStatus);
  const usual = usualPlan(hunt, driver.capabilities);
  const folder = join(out, "hunts", usual.system);
  makeFolder(folder);
  const store = openStore(folder, usual, printStatus);
  const search = new Search(hunt, driver.capabilities, store.knowledge);
  const outcome: ClusterOutcome = {
    hunt,
    usual,
    search,
    folder,
    tally: new Tally(),
    runs: [],
    seen: new Set(),
    skipped: [],
    finds: [],
    elapsedMs: 0,
  };
  for (const line of introduction(outcome, store.knowledge.runs)) printStatus(line);
  for (const line of driver.describe?.(usual) ?? []) printStatus(line);

  const clock = createRealClock();
  const startedNs = clock.now();
  const elapsedMs = (): number => Math.round((clock.now() - startedNs) / NS_PER_MS);
  const findings = new Findings(hunt.keepGoing);
  let pageMs = 0;
  const savePage = (): void => {
    [pageMs, outcome.finds] = [elapsedMs(), findings.all];
    writeWhole(join(folder, "index.html"), pageOf(outcome));
  };
  const pruner = hunt.prune ? new Pruner(printStatus) : null;
  const code =
    hunt.coverage && usual.driver === "sim" ? new HuntCoverage(folder, printStatus) : null;
  const processes = new RunProcesses(hunt.seedTimeoutMs);
  const here: ClusterRunner = (job, { interrupt }) => runClusterJob(job, subject, { interrupt });
  const execute = staysInThisProcess(subject, usual.driver) ? here : processes.run;
  const options: Options = {
    ...hunt,
    search,
    elapsedMs,
    interrupt,
    printStatus,
    runner: ({ endsAtFailure, plan }, its) =>
      (remote ?? execute)(
        { plan, endsAtFailure, out, context, registry, prune: hunt.prune, covered: code?.covered },
        its,
      ),
    onStart: (planned) => show?.(() => progressLine(outcome, planned, elapsedMs())),
    onResult(planned, { covered, ...run }) {
      outcome.elapsedMs = elapsedMs();
      record(outcome, findings, planned, run, printStatus);
      pruner?.add(run);
      code?.add(covered, run.failures.length > 0 || Boolean(run.summary.known?.length));
      store.save();
      // The page grows with the runs.
      if (outcome.elapsedMs > pageMs + PAGE_INTERVAL_MS) savePage();
    },
  };
  try {
    await executeRuns(options, usual, clock);
    show?.(null);
    outcome.elapsedMs = elapsedMs();
    store.save();
    await findCauses(findings, { ...observers, hunt, execute, passed: code?.covered });
  } finally {
    processes.close();
  }
  outcome.code = code?.finish(traitsOf(subject.system).server?.folder ?? ".", hunt.focus);
  savePage();
  const latest = latestFolderOf(outcome);
  if (latest) pointLatestAt(resolve(out), resolve(latest));
  return clusterReport(outcome);
}

type Options = RunsOptions &
  Pick<ClusterHuntObservers, "printStatus"> & { readonly search: Search };

function executeRuns(options: Options, { driver }: Plan, clock: Clock): Promise<void> {
  const { timeLimitMs } = options;
  if (driver !== "sim") return huntRuns(options);
  const budget = new AbortController();
  const cancel =
    timeLimitMs === null
      ? null
      : clock.schedule(clock.now() + timeLimitMs * NS_PER_MS, () => budget.abort());
  return huntRunsInOrder({ ...options, budget: budget.signal }).finally(cancel);
}

/** The first violation. Without one, the simulated run that ended last may have been discarded. */
function latestFolderOf({ finds, runs, usual }: ClusterOutcome): string | null | undefined {
  const first = finds.find((it) => it.isViolation);
  if (first) return first.shrunk?.folder ?? first.folder;
  return usual.driver === "sim" ? runs.findLast((it) => it.folder)?.folder : null;
}

function record(
  outcome: ClusterOutcome,
  findings: Findings,
  planned: PlannedRun,
  run: ClusterRun,
  printStatus: (message: string) => void,
): void {
  const { elapsedMs: foundAfterMs } = outcome;
  const plan = namedAfter(withFirstEpisodes(planned.plan, run.episodeCount), run.failedWorkload);
  const { folder } = run;
  if (run.isSkipped) {
    outcome.skipped.push({ seed: plan.seed, reason: run.summary.reason });
    printStatus(skipLine(planned, run, foundAfterMs));
    return;
  }
  outcome.tally.add(plan.seed, run.summary);
  addRun(outcome, run, { ...planned, plan });
  printStatus(runLine(planned, run, foundAfterMs));
  const resting = outcome.search.restingFaults.map(displayFaultName).join(", ");
  // The rests of one simulated node are brief and many.
  const isLong = plan.driver !== "sim" || plan.nodes.length > 1;
  if (resting && isLong && run.observation.stuckAfter?.length && plan.phases)
    printStatus(`  To test the other faults, the next runs leave out: ${resting}.`);
  if (folder === null) return;
  const reasons = run.failures.flatMap(({ consequences, group, reason }) =>
    [group, ...consequences].map((it) => [it, reason] as const),
  );
  for (const [group, reason] of new Map(reasons)) {
    const line = JSON.stringify({ group, reason, seed: plan.seed, folder, foundAfterMs });
    appendTo(join(outcome.folder, "finds.jsonl"), `${line}\n`);
  }
  for (const failure of run.failures) {
    const saved = { ...failure, plan, folder, hash: run.summary.hash };
    if (findings.add(saved, foundAfterMs))
      for (const line of sightingLines(saved, foundAfterMs)) printStatus(line);
  }
}
