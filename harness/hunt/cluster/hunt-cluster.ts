// The entry of hunts on real nodes and on simulated binaries. `search.ts` chooses the runs. `hunt-runs.ts` keeps real
// clusters busy, and `runs-in-order.ts` simulated ones.

import { join, resolve } from "node:path";
import { messageOf } from "../../core/errors.ts";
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
  findLines,
  introduction,
  pageOf,
  progressLine,
  runLine,
  skipLine,
} from "./cluster-report.ts";
import { type ClusterHunt, staysInThisProcess } from "./cluster-request.ts";
import { type ClusterRun, type ClusterRunner, runClusterJob } from "./cluster-run.ts";
import { explainFinds } from "./explain-finds.ts";
import { huntRuns, type RunsOptions } from "./hunt-runs.ts";
import { addRun, type ClusterOutcome } from "./outcome.ts";
import { Pruner } from "./pruning.ts";
import { RunProcesses } from "./run-processes.ts";
import { huntRunsInOrder } from "./runs-in-order.ts";
import { type PlannedRun, Search } from "./search.ts";
import { usualPlan } from "./search-space.ts";
import { shrinkFind } from "./shrink/finding.ts";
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
  let pageMs = 0;
  const savePage = (): void => {
    pageMs = elapsedMs();
    writeWhole(join(folder, "index.html"), pageOf(outcome));
  };
  const pruner = hunt.prune ? new Pruner(printStatus) : null;
  const code =
    hunt.coverage && usual.driver === "sim" ? new HuntCoverage(folder, printStatus) : null;
  const processes = new RunProcesses(hunt.seedTimeoutMs);
  const here: ClusterRunner = (job, { interrupt }) => runClusterJob(job, subject, { interrupt });
  const runner = remote ?? (staysInThisProcess(subject, usual.driver) ? here : processes.run);
  const options: Options = {
    ...hunt,
    search,
    elapsedMs,
    interrupt,
    printStatus,
    runner: ({ endsAtFailure, plan }, its) =>
      runner(
        { plan, endsAtFailure, out, context, registry, prune: hunt.prune, covered: code?.covered },
        its,
      ),
    onStart: (planned) => show?.(() => progressLine(outcome, planned, elapsedMs())),
    onResult(planned, { covered, ...run }) {
      outcome.elapsedMs = elapsedMs();
      record(outcome, planned, run, printStatus);
      const resting = search.restingFaults.map(displayFaultName).join(", ");
      if (resting && run.observation.stuckAfter?.length && planned.plan.phases)
        printStatus(`  To test the other faults, the next runs leave out: ${resting}.`);
      pruner?.add(run);
      code?.add(covered);
      store.save();
      // The page grows with the runs.
      if (outcome.elapsedMs > pageMs + PAGE_INTERVAL_MS) savePage();
    },
  };
  await executeRuns(options, usual, clock).finally(() => processes.close());
  show?.(null);
  outcome.elapsedMs = elapsedMs();
  outcome.code = code?.finish(traitsOf(subject.system).server?.folder ?? ".", hunt.focus);
  await followUp(outcome, observers);
  const latest = latestFolderOf(outcome);
  if (latest) pointLatestAt(resolve(out), resolve(latest));
  store.save();
  savePage();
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

/** Shrinks the finds. A simulated one that stays as it is gets its details. */
async function followUp({ finds, hunt, usual }: ClusterOutcome, observers: ClusterHuntObservers) {
  const { interrupt, printStatus } = observers;
  const { run: flags, subject } = hunt;
  const violations = finds.filter((it) => it.isViolation);
  // Each replay of a stuck node waits long for it, which must not take the time of a violation.
  const stuck = finds.filter((it) => it.fingerprint.includes("/stuck"));
  // Only shrinking tells which stall made a node exit.
  const stalled = finds.filter((it) => it.plan.stepper?.sites?.stalls);
  const shrinkable = violations.length > 0 ? violations : [...stuck, ...stalled].slice(0, 1);
  const budgetMs = hunt.shrinkBudgetMs / shrinkable.length;
  for (const find of shrinkable)
    if (hunt.shrink && !interrupt.aborted)
      await shrinkFind(find, { ...flags, ...observers, subject, budgetMs }).catch((thrown) =>
        printStatus(`Not shrunk: ${messageOf(thrown)}`),
      );
  // A replay of each failed run could take as long as the search. `replay` gives the others their details.
  const firsts = [violations[0], stuck[0], finds[0]].map((it) => it?.folder);
  const unshrunk = finds.filter(
    (it) => usual.driver === "sim" && it.hash && !it.shrunk && firsts.includes(it.folder),
  );
  await explainFinds(unshrunk, subject, { interrupt, log: printStatus }).catch((thrown) =>
    printStatus(`The report has no details: ${messageOf(thrown)}`),
  );
}

/** The first violation. Without one, the simulated run that ended last may have been discarded. */
function latestFolderOf({ finds, runs, usual }: ClusterOutcome): string | null | undefined {
  const first = finds.find((it) => it.isViolation);
  if (first) return first.shrunk?.folder ?? first.folder;
  return usual.driver === "sim" ? runs.findLast((it) => it.folder)?.folder : null;
}

function record(
  outcome: ClusterOutcome,
  planned: PlannedRun,
  run: ClusterRun,
  printStatus: (message: string) => void,
): void {
  const { elapsedMs: foundAfterMs, finds, hunt } = outcome;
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
  if (folder === null) return;
  for (const failure of run.failures) {
    const { group, reason } = failure;
    const line = JSON.stringify({ group, reason, seed: plan.seed, folder, foundAfterMs });
    appendTo(join(outcome.folder, "finds.jsonl"), `${line}\n`);
    if (finds.some((it) => it.group === group || (it.isViolation && !hunt.keepGoing))) continue;
    const find = { ...failure, plan, folder, foundAfterMs, hash: run.summary.hash };
    finds.push(find);
    // Otherwise the summary follows at once.
    const goesOn = hunt.keepGoing || hunt.shrink || !find.isViolation || plan.driver === "sim";
    if (goesOn) for (const text of findLines(find, hunt)) printStatus(text);
  }
}
