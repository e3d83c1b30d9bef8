// Shrinks the findings of a hunt in turn. Each cause that is found can change what the later findings are.

import { messageOf } from "../../../core/errors.ts";
import { episodesIn } from "../../../core/faults/episodes.ts";
import { displayFaultName } from "../../../core/faults/fault-types.ts";
import { faultRecords } from "../../../core/faults/faults.ts";
import { mayHaveActed, STALL } from "../../../core/faults/needs.ts";
import { NS_PER_MS } from "../../../core/ids.ts";
import { countOf } from "../../../core/text/numbers.ts";
import { resultsNamed } from "../../../core/verdicts/named-failure.ts";
import { openDriver } from "../../../drivers/drivers.ts";
import type { CoveredSites } from "../../code-coverage/covered-sites.ts";
import { readRecording } from "../../replay/recording.ts";
import { replayable } from "../../replay/replayable.ts";
import type { ClusterHunt } from "../cluster-request.ts";
import type { ClusterRunner } from "../cluster-run.ts";
import { limitedTo } from "../runs-in-order.ts";
import { type LiveFailure, LiveRunner } from "../shrink/runner.ts";
import { shrinkRecording } from "../shrink/shrink-recording.ts";
import { SimulatedRunner } from "../shrink/simulated-runner.ts";
import { failuresOf, keyOf, likeOf } from "./failures.ts";
import type { ClusterFind, Findings, SavedFailure, Shrinking } from "./findings.ts";

export interface CauseOptions {
  readonly hunt: ClusterHunt;
  readonly execute: ClusterRunner;
  /** The code that ran in passing runs. Default: no coverage is collected. */
  readonly passed: CoveredSites | undefined;
  readonly interrupt: AbortSignal;
  readonly printStatus: (message: string) => void;
}

/** Most findings need less than their share of the time, so each may take this many shares. */
const SHARES = 2;

/** Never rejects. */
export async function findCauses(findings: Findings, options: CauseOptions): Promise<void> {
  const { hunt, interrupt, printStatus } = options;
  const isSimulated = hunt.run.on === "sim";
  const endMs = performance.now() + (hunt.shrink ? hunt.shrinkBudgetMs : 0);
  while (!interrupt.aborted && performance.now() < endMs) {
    const { all } = findings;
    // Each real replay of a stuck node waits long for it, which must not take the time of a violation.
    const stuck = all[0]?.isViolation ? null : all.find((it) => it.fingerprint.includes("/stuck"));
    const open = all.filter(
      (it) => !it.sighting.shrinking && (isSimulated || it.isViolation || it === stuck),
    );
    const [find] = open;
    if (!find) break;
    const budgetMs =
      (endMs - performance.now()) *
      Math.min(1, (isSimulated ? SHARES : 1) / (open.length + Number(isSimulated)));
    printStatus(`Looking for the cause of ${find.symptom} in seed ${find.plan.seed}.`);
    const shrink = isSimulated ? shrinkSimulated : shrinkOnNodes;
    find.sighting.shrinking = await shrink(find, budgetMs, options).catch((thrown) => {
      printStatus(`Not shrunk: ${messageOf(thrown)}`);
      return {};
    });
  }
  if (isSimulated) await addDetails(findings.all, options);
}

async function shrinkSimulated(
  find: ClusterFind,
  budgetMs: number,
  options: CauseOptions,
): Promise<Shrinking> {
  const { hunt, printStatus } = options;
  const recording = readRecording(find.folder);
  const runner = new SimulatedRunner({ ...options, out: hunt.run.out, wanted: find });
  const request = { ...options, budgetMs, runner, jobs: hunt.jobs, failure: find, isQuick: true };
  const { end, isCut, kept, runs, smallest } = await shrinkRecording(
    recording,
    recording.plan,
    request,
  );
  if (!kept || !smallest?.failure) {
    printStatus(`No smaller run was found in ${countOf(runs, "run")}.`);
    return {};
  }
  const isMinimal = end === "complete";
  const faults = isMinimal || isCut ? faultsOf(smallest.failure, kept, isMinimal) : undefined;
  const repeats = { failures: smallest.failures, runs: smallest.runs };
  return { shrunk: kept, repeats, faults, isMinimal, functions: runner.suspectFunctions() };
}

/** The faults of a minimal run, or else those of the episode after which the run was cut. */
function faultsOf(
  { execution: { history }, plan, suspects }: LiveFailure,
  { wrongMs }: SavedFailure,
  isMinimal: boolean,
) {
  const begun = episodesIn(history).filter(({ op }) => op.time <= wrongMs * NS_PER_MS);
  const fromIndex = isMinimal ? 0 : (begun.at(-1)?.op.index ?? 0);
  const faults = faultRecords(history).flatMap(({ op, record }) =>
    op.index > fromIndex && mayHaveActed(record)
      ? (record.operation ?? displayFaultName(record.fault))
      : [],
  );
  const first = plan.firstStartCrashes && fromIndex === 0 ? ["a crash in the first start"] : [];
  return [...new Set([...first, ...(suspects.length > 0 ? [STALL] : []), ...faults])];
}

/** @throws if the first replay cannot start. */
async function shrinkOnNodes(
  find: ClusterFind,
  budgetMs: number,
  options: CauseOptions,
): Promise<Shrinking> {
  const { run: flags, subject } = options.hunt;
  const recording = readRecording(find.folder);
  const { driver: on, settings } = recording.plan;
  const driver = await openDriver(subject.system, { ...flags, on, settings, printStatus() {} });
  const { plan } = replayable(recording, on, driver.capabilities, subject.system);
  // The group of a lost write says how soon a crash followed the write, which varies between replays of one bug.
  const [named] = Object.values(resultsNamed(recording.checkers, find.group));
  const fingerprint = named?.findings?.[0]?.blame ? find.fingerprint : find.group;
  const runner = new LiveRunner({ driver, fingerprint, subject, out: flags.out });
  const result = await shrinkRecording(recording, plan, { ...options, budgetMs, runner });
  const { kept, smallest, unknowns } = result;
  const { failures, runs } = smallest ?? { failures: 0, runs: result.runs - unknowns.length };
  const repeats = { failures, runs };
  if (!kept?.plan || !kept.runFolder) return { repeats };
  const all = failuresOf(kept);
  const failure =
    likeOf(find, all) ??
    all.find((it) =>
      [it.group, ...it.consequences].some((name) => name.startsWith(find.fingerprint)),
    );
  return { repeats, shrunk: failure && { ...failure, plan: kept.plan, folder: kept.runFolder } };
}

/** A replay of each large run could take as long as the search. `replay` gives the others their details. */
async function addDetails(finds: readonly ClusterFind[], options: CauseOptions): Promise<void> {
  const { execute, hunt, interrupt, printStatus } = options;
  const inTurn = limitedTo(hunt.jobs);
  const told = finds.filter((it, at) => it.shrunk || (it.hash && at < hunt.jobs));
  const plans = new Map(told.map((it) => [(it.shrunk ?? it).folder, (it.shrunk ?? it).plan]));
  const explain = async ([folder, plan]: [string, SavedFailure["plan"]]): Promise<void> => {
    if (interrupt.aborted) return;
    printStatus(`Replaying seed ${plan.seed} for the details of its report.`);
    const {
      error,
      failures,
      remarks = [],
    } = await execute({ plan, out: hunt.run.out, explains: true }, options);
    for (const remark of remarks) printStatus(remark);
    if (error) printStatus(`The report has no details: ${error.message}`);
    for (const { shrunk, sighting } of finds) {
      const saved = shrunk ?? sighting.first;
      const { story, storyLines } = failures.find((it) => keyOf(it) === keyOf(saved)) ?? saved;
      if (saved.folder === folder) Object.assign(saved, { story, storyLines });
    }
  };
  await Promise.all([...plans].map((it) => inTurn(() => explain(it))));
}
