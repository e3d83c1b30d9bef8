import type { Argv } from "yargs";
import { SYSTEMS } from "../../../systems-under-test/registry.ts";
import { UsageError } from "../../core/errors.ts";
import { createRealClock } from "../../core/time/real-clock.ts";
import { worst } from "../../core/verdicts/verdict.ts";
import { clusterHuntOf } from "../../hunt/cluster/cluster-request.ts";
import type { HuntFlags } from "../../hunt/hunt-request.ts";
import { huntedSystem, huntPlans } from "../../hunt/independent-seeds/hunt-plan.ts";
import { huntReport } from "../../hunt/independent-seeds/hunt-report.ts";
import { huntForSmallest } from "../../hunt/independent-seeds/hunt-smallest.ts";
import { saveAndShrink } from "../../hunt/independent-seeds/search-seeds.ts";
import { type WorkerPool, withWorkers } from "../../hunt/independent-seeds/worker-pool.ts";
import { HUNT_FLAGS } from "../../options/hunt-options.ts";
import { flagsOf } from "../../options/parse-options.ts";
import { findSystem } from "../../system/find-system.ts";
import type { Configuration } from "../../system/system.ts";
import type { Command } from "../command.ts";
import { commandInContainer } from "../container/command-in-container.ts";
import type { ExitCode } from "../exit-code.ts";
import { declareCommonFlags, declareFlags } from "../flags.ts";
import { type BugRow, bugDocument, bugTable, isAsDeclared } from "../hunt/hunt-bugs.ts";
import {
  type ConfigurationRow,
  configurationDocument,
  configurationTable,
  matchesPrediction,
} from "../hunt/hunt-configurations.ts";
import { parseHuntFlags } from "../hunt/hunt-flags.ts";
import { huntWithProgress } from "../hunt/hunt-search.ts";
import { printHunt } from "../hunt/print-hunt.ts";
import { print, printStatus } from "../output.ts";
import { VERSION_FLAG, withServerVersion } from "../server-version.ts";

export const huntCommand: Command = {
  builder: buildHunt,
  shortHelp,
  handler: async (given) => {
    const args = [given["--"] ?? []].flat().map(String);
    const found = await findSystem({ ...flagsOf("hunt")(HUNT_FLAGS, given), args }, SYSTEMS);
    const argv = withServerVersion("hunt", given, found);
    const values = flagsOf("hunt")(HUNT_FLAGS, argv);
    const real = await clusterHuntOf(values, { system: found }, printStatus, args);
    const code = await commandInContainer(found, { ...values, on: real?.run.on ?? "sim" });
    if (code !== null) {
      process.exitCode = code;
      return;
    }
    if (real) {
      process.exitCode = await (await import("../hunt/hunt-cluster.ts")).huntClusterAndPrint(real);
      return;
    }
    const flags = parseHuntFlags(argv, found);
    process.exitCode = await withRedis(flags, modeOf(flags));
  },
};

function shortHelp(yargs: Argv): Argv {
  return declareCommonFlags(yargs, HUNT_FLAGS, {
    system: {},
    budget: {},
    on: { defaultText: "depends on the system" },
    settings: {},
    workload: {},
    faults: { help: "a comma-separated list, all or none (see: faultline list faults)" },
    keepGoing: {},
    knownFailures: {},
    json: {},
  })
    .example("$0 hunt my-db --on docker --budget 5m", "your own system, from faultline.config.ts")
    .example("$0 hunt zookeeper --set version=3.8.0", "a shipped server, for ten minutes")
    .example("$0 hunt raft-kv --bug stale-read", "a planted bug, in the simulator")
    .example("$0 hunt my-service", "your own Node.js service, in the simulator");
}

function buildHunt(yargs: Argv): Argv {
  return declareFlags(yargs, { ...HUNT_FLAGS, ...VERSION_FLAG })
    .example("$0 hunt zookeeper --set version=3.8.0", "search a real cluster for ten minutes")
    .example("$0 hunt my-cluster --on docker", "search your own system, in any language")
    .example("$0 hunt raft-kv", "simulate for a minute on all cores; should find nothing")
    .example("$0 hunt my-service --faults kill:target=worker", "simulate your own Node.js service")
    .example("$0 hunt raft-kv --bug stale-read", "find a planted bug")
    .example("$0 hunt raft-kv --seeds 10000 --jobs 8", "simulate 10,000 runs in 8 processes")
    .example("$0 hunt raft-kv --redis redis://ci:6379", "split the seeds among several machines")
    .example("$0 hunt raft-kv --bug forget-vote --keep-going", "collect all distinct violations")
    .example("$0 hunt raft-kv --seeds 1 --seed 4711", "run only seed 4711")
    .example("$0 hunt raft-kv --every-bug", "hunt for each planted bug; exit 0 if all are found")
    .example(
      "$0 hunt quorum-kv --every-configuration --seeds 1000",
      "show which consistency models hold; exit 0 if the results match theory",
    );
}

async function withRedis(flags: HuntFlags, run: typeof huntOnce): Promise<ExitCode> {
  if (flags.redis === undefined) return run(flags);
  // Report bad flags before waiting for workers.
  huntPlans(flags, new Date());
  const { withRemoteWorkers } = await import("../../suite/redis/seed-queue.ts");
  const options = {
    url: flags.redis,
    seedTimeoutMs: flags.seedTimeoutMs,
    clock: createRealClock(),
    printStatus,
  };
  return withRemoteWorkers(options, (remote) => run({ ...flags, remote }));
}

function modeOf({ everyBug, everyConfiguration }: HuntFlags): typeof huntOnce {
  if (everyBug && everyConfiguration)
    throw new UsageError("--every-bug and --every-configuration cannot be combined: pass only one");
  if (everyBug) return huntEveryBug;
  return everyConfiguration ? compareConfigurations : huntOnce;
}

const huntAndSave = (flags: HuntFlags, workers: WorkerPool) =>
  huntWithProgress(flags, workers, saveAndShrink);

async function huntOnce(flags: HuntFlags): Promise<ExitCode> {
  const outcome = await huntForSmallest(flags, huntAndSave);
  return printHunt(huntReport(outcome, flags), flags, outcome.isInterrupted);
}

/**
 * Hunts for each planted bug in turn. If a bug declares the anomaly that clients should see, a second hunt runs without
 * invariants. A bug that is missed, or reported as another anomaly, is a gap in Faultline: UNKNOWN.
 */
async function huntEveryBug(flags: HuntFlags): Promise<ExitCode> {
  const rows: BugRow[] = [];
  let isInterrupted = false;
  for (const { name, seenAs } of huntedSystem(flags).bugs) {
    const run = { ...flags.run, bugs: [...flags.run.bugs, name] };
    const { isInterrupted: isStopped, ...hunted } = await huntForSmallest(
      { ...flags, run },
      huntAndSave,
    );
    isInterrupted = isStopped;
    const row = { bug: name, ...hunted };
    if (seenAs === undefined || !run.invariants || isInterrupted) rows.push({ ...row, seen: null });
    else {
      const withoutInvariants = {
        ...flags,
        run: { ...run, invariants: false },
        keepGoing: false,
        shrink: false,
      };
      const once = await withWorkers(flags, (workers) => huntAndSave(withoutInvariants, workers));
      rows.push({ ...row, seen: { declared: seenAs, ...once } });
      isInterrupted = once.isInterrupted;
    }
    if (isInterrupted) break;
  }
  print(flags.run.json ? bugDocument(rows) : bugTable(rows));
  if (isInterrupted) return 130;
  return rows.every((row) => row.catches.length > 0 && isAsDeclared(row)) ? 0 : 2;
}

/** Runs all seeds for each configuration and counts violations per model. No run is saved or shrunk. */
async function compareConfigurations(flags: HuntFlags): Promise<ExitCode> {
  const { run } = flags;
  const { claimOf, configurations = [] } = huntedSystem(flags);
  if (configurations.length === 0)
    throw new UsageError(
      `${run.system} defines no configurations for --every-configuration to compare`,
    );
  const rows: ConfigurationRow[] = [];
  let isInterrupted = false;
  for (const configuration of configurations) {
    const { faults, settings } = configuration;
    const once = await withWorkers(flags, (workers) =>
      huntWithProgress(flagsFor(flags, configuration), workers),
    );
    const claimed = faults === undefined ? (claimOf(settings).models ?? []) : [];
    rows.push({ configuration, claimed, tally: once.result.tally, finds: once.result.finds });
    isInterrupted = once.isInterrupted;
    if (isInterrupted) break;
  }
  print(run.json ? configurationDocument(rows) : configurationTable(rows));
  if (isInterrupted) return 130;
  const agreed = worst(rows.map(matchesPrediction));
  return agreed === true ? 0 : agreed === false ? 1 : 2;
}

/** With faults that the system does not tolerate, invariants are off so that clients get to see the anomaly. */
function flagsFor(flags: HuntFlags, { faults, settings, workload }: Configuration): HuntFlags {
  const untolerated = faults && { faults: faults.join(), invariants: false };
  return { ...flags, keepGoing: true, run: { ...flags.run, settings, workload, ...untolerated } };
}
