import type { Duration } from "../core/time/duration.ts";
import type { Validity } from "../core/verdicts/verdict.ts";
import { clusterHuntOf } from "../hunt/cluster/cluster-request.ts";
import { huntFlagsOf } from "../hunt/hunt-request.ts";
import { huntReport } from "../hunt/independent-seeds/hunt-report.ts";
import { huntForSmallest } from "../hunt/independent-seeds/hunt-smallest.ts";
import { saveAndShrink, searchSeeds } from "../hunt/independent-seeds/search-seeds.ts";
import type { HuntReport } from "../hunt/report.ts";
import { isInThisProcess } from "../hunt/subject.ts";
import { HUNT_OPTIONS } from "../options/hunt-options.ts";
import type { InputOf } from "../options/option.ts";
import { parseOptions } from "../options/parse-options.ts";
import { callInContainer } from "./call-in-container.ts";
import { type CodeOptions, definitionsIn } from "./run-options.ts";
import { testCommand } from "./run-result.ts";

/**
 * The options of a hunt. Each matches a flag of `faultline hunt` and has the same default; [Options](options.md) lists
 * them. Definitions that are values run in this process, whatever `jobs` is.
 */
export interface HuntOptions<
  Roles extends string = string,
  Key extends string = string,
  Target extends string = string,
> extends CodeOptions<Roles, Key, Target>,
    Omit<InputOf<typeof HUNT_OPTIONS>, keyof CodeOptions> {
  /** @deprecated Use `budget`. */
  readonly timeLimit?: Duration;
}

/** The result of a hunt. */
export interface HuntResult {
  /** False if a violation was found. `"unknown"` if none was found but some runs were inconclusive, or many were idle. */
  readonly valid: Validity;
  readonly seeds: number;
  /** The failing runs, after shrinking. Pass a run's folder to {@link replay}. */
  readonly finds: readonly HuntFinding[];
  /** The messages of the `sometimes` assertions whose condition was never true. */
  readonly neverHeld: readonly string[];
  /** The entries of `knownFailures` that matched no failure. */
  readonly neverOccurred: readonly string[];
  /** The summary that `faultline hunt` prints. */
  readonly summary: string;
}

/** A failing run that a hunt found. */
export interface HuntFinding {
  /** Identifies the kind of violation, for comparing runs: `linearizable/nonlinearizable`. */
  readonly fingerprint: string | null;
  /** The fingerprint, with what tells such failures apart. */
  readonly group: string | null;
  /** The narrowest entry of `knownFailures` that accepts this failure. */
  readonly name: string | null;
  readonly reason: string;
  readonly seed: number;
  readonly folder: string;
}

/**
 * Runs one seed after another until a run fails, in the simulator or on real nodes, and then shrinks that run.
 * @throws UsageError for an unknown name or an invalid option.
 */
export async function hunt<
  Roles extends string = string,
  Key extends string = string,
  Target extends string = string,
>(given: HuntOptions<Roles, Key, Target>): Promise<HuntResult> {
  const options = given as unknown as HuntOptions;
  const { log = () => {}, signal } = options;
  const { named, ...subject } = await definitionsIn(options);
  const values = parseOptions(HUNT_OPTIONS, named);
  const commandFor = isInThisProcess(subject) ? testCommand : undefined;
  const interrupt = signal ?? new AbortController().signal;
  const real = await clusterHuntOf(values, subject, log);
  const simulation = { ...values, on: real?.run.on ?? "sim" };
  const contained = await callInContainer<HuntResult>("hunt", options, subject, simulation);
  if (contained) return contained;
  if (real) {
    const { huntCluster } = await import("../hunt/cluster/hunt-cluster.ts");
    return resultOf(await huntCluster({ ...real, commandFor }, { interrupt, printStatus: log }));
  }
  const flags = huntFlagsOf(values, subject);
  const outcome = await huntForSmallest({ ...flags, commandFor }, (each, workers) =>
    searchSeeds(each, workers, { interrupt, printStatus: log }, saveAndShrink),
  );
  return resultOf(huntReport(outcome, flags));
}

function resultOf({ document, text: summary }: HuntReport): HuntResult {
  const { neverHeld, neverOccurred, seeds, valid } = document;
  const finds = document.finds.map((find) => {
    const { fingerprint, folder, group, reason, seed } = { ...find, ...find.shrunk };
    return { fingerprint, group, name: find.name ?? group, reason, seed, folder };
  });
  return { valid, seeds, finds, neverHeld, neverOccurred, summary };
}
