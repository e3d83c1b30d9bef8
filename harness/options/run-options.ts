// The options of a run. The section of an entry decides which commands, API functions and suite keys have it.

import { z } from "zod";
import { currentBugNames } from "../compat/old-names.ts";
import { logPatternSchema } from "../core/history/log-lines.ts";
import { MOST } from "../core/plans/limits.ts";
import { DEFAULT_TRANSACTION_SHAPE, KEY_DISTRIBUTIONS } from "../core/plans/plan.ts";
import { EXPECTED_START_TIME, startTimeSchema } from "../core/plans/start-time.ts";
import { durationMs, THRESHOLD_NAMES, type ThresholdName } from "../core/plans/thresholds.ts";
import { TOPOLOGY_NAMES } from "../core/plans/topology.ts";
import { amountIn } from "../core/values/units.ts";
import type { ClaimedModel } from "../core/verdicts/consistency.ts";
import {
  BOOLEAN,
  commaSeparated,
  integer,
  inUnit,
  type Kind,
  listOf,
  number,
  oneOf,
  pairs,
  seconds,
  text,
} from "./kinds.ts";
import { inGroup, option, toggle } from "./option.ts";

const SHAPE = DEFAULT_TRANSACTION_SHAPE;
const percent = inUnit("percent", number(0, 100));
const logPatterns = listOf<RegExp | string, string>({
  expected: "a regular expression",
  schema: logPatternSchema,
});

const settings = pairs<
  Readonly<Record<string, string | number | boolean>>,
  Readonly<Record<string, string>>
>(
  "key=value, such as election-timeout-ms=500",
  z.record(z.string(), z.string()).transform(withBareMilliseconds),
);

/** Nodes get settings as text, and expect a bare number if the name has the unit. */
function withBareMilliseconds(given: Record<string, string>): Record<string, string> {
  const entries = Object.entries(given).map(([name, text]) => [
    name,
    name.endsWith("-ms") ? String(amountIn("milliseconds", text) ?? text) : text,
  ]);
  return Object.fromEntries(entries);
}

type Durations = Readonly<Partial<Record<ThresholdName, string>>>;
const thresholds = pairs<Durations, Durations>(
  `NAME=TIME, such as latency-p99=50ms or recovery=2s, for one of ${THRESHOLD_NAMES.join(", ")}`,
  z.partialRecord(
    z.enum(THRESHOLD_NAMES),
    z.stringFormat("duration", (it) => durationMs(it) !== null),
  ),
);

const bugs: Kind<readonly string[], readonly string[]> = {
  expected: "the name of a planted bug",
  schema: commaSeparated("").schema.transform((it) => currentBugNames(it.match(/[^,]+/g) ?? [])),
  isRepeatable: true,
};

const availability: Kind<number | `${number}%` | "total", number> = {
  expected: "a fraction from 0 to 1, a percentage such as 90%, or total",
  schema: z.union([z.literal("total").transform(() => 1), inUnit("fraction", number(0, 1)).schema]),
};

const startTime: Kind<Date | string, string> = {
  expected: EXPECTED_START_TIME,
  schema: startTimeSchema,
  type: "string",
};

/** What is tested. For `run` and `hunt`; a suite has its axes instead. */
export const SUBJECT = {
  ...inGroup("Workload", {
    workload: option(
      text("a name"),
      "the operations that clients run (see: faultline list workloads)",
      { short: "w", defaultText: "depends on the system" },
    ),
    // The maximum keeps the following seeds within the safe integers.
    seed: option(
      integer(0, 2 ** 52),
      "seed for all random choices of the workload and the faults",
      { defaultText: "random" },
    ),
  }),
  ...inGroup("Faults", {
    faults: option(
      commaSeparated("partition,kill"),
      "faults to inject: a comma-separated list, all or none (see: faultline list faults). Aim a fault with target, between or duration, as in kill:target=worker,partition:target=db:duration=3s. Make it wait for a trigger with after=/LOG PATTERN/, after=leader-change, after=restart or after=rare-log",
      {
        formerly: "nemesis",
        defaultText:
          "those of partition, kill, pause, power-loss, packet and byzantine that the system and driver support; none with --bin",
      },
    ),
  }),
  ...inGroup("System", {
    config: option(text("a path"), "file that defines your own systems", {
      defaultText: "faultline.config.ts",
    }),
    nodeCount: option(integer(1, MOST.nodes), "number of nodes", {
      defaultText: "5, or the system's usual cluster size",
    }),
    bugs: option(
      bugs,
      "planted bugs to enable, which are deliberate bugs in a built-in system (see: faultline list bugs)",
      { flag: "bug", default: [] },
    ),
    settings: option(settings, "system settings, as key=value (see: faultline list settings)", {
      flag: "set",
      default: {},
    }),
    startTime: option(
      startTime,
      "the date at which simulated clocks start: now, or a date such as 2030-06-01",
      {
        defaultText: "the system's startTime, or 2026-01-01",
      },
    ),
  }),
  ...inGroup("Output", {
    out: option(text("a path"), "folder to write run folders to", { default: "results" }),
  }),
};

/** For `run`, `hunt` and suites. A hunt varies each by seed unless it is given; see `hunt/independent-seeds/fixed-options.ts`. */
export const VARIED = {
  ...inGroup("Workload", {
    concurrency: option(
      text<number | `${number}n`>(
        "a number of clients such as 10, or 2n for two per node",
        /^[1-9]\d*n?$/,
      ),
      "number of clients; 2n means two per node",
      { default: "2n", withBin: "1n" },
    ),
    rate: option(number(0, MOST.rate), "average operations per second, over all clients", {
      default: 200,
      withBin: 5,
    }),
    keyCount: option(integer(1, MOST.keys), "number of keys", {
      default: 5,
      defaultText: "5; 10 with --bin and transactions",
    }),
    valueCount: option(integer(1), "number of distinct values to write, starting at 0", {
      defaultText: "every value is unique",
    }),
    minTxnLength: option(
      integer(1, MOST.transactionLength),
      "minimum micro-operations per transaction",
      { default: SHAPE.minLength },
    ),
    maxTxnLength: option(
      integer(1, MOST.transactionLength),
      "maximum micro-operations per transaction",
      { default: SHAPE.maxLength },
    ),
    maxWritesPerKey: option(
      integer(1),
      "transactional writes to a key before a new key replaces it",
      { default: SHAPE.maxWritesPerKey },
    ),
    keyDist: option(
      oneOf(KEY_DISTRIBUTIONS),
      "key distribution in transactions: exponential or uniform",
      { default: SHAPE.keyDistribution },
    ),
  }),
  ...inGroup("Faults", {
    faultInterval: option(seconds(0.1), "average seconds between two faults of the same type", {
      formerly: "nemesisInterval",
      default: 5,
      withBin: 10,
    }),
  }),
  ...inGroup("Network", {
    latency: option(
      inUnit("milliseconds", number(0, MOST.latencyMs)),
      "mean delay between nodes, in milliseconds",
      {
        default: 0,
      },
    ),
    latencyDist: option(
      oneOf(["constant", "uniform", "exponential"]),
      "delay distribution: constant, uniform or exponential",
      { default: "constant" },
    ),
    loss: option(percent, "percent of messages between nodes that are lost", { default: 0 }),
    duplicate: option(percent, "percent of messages between nodes that are delivered twice", {
      default: 0,
    }),
    reorder: option(percent, "percent of messages between nodes that may arrive out of order", {
      default: 0,
    }),
  }),
};

/** For `run`, `hunt` and suites. */
export const COMMON = {
  ...inGroup("Workload", {
    topology: option(
      oneOf(TOPOLOGY_NAMES),
      `neighbor topology for broadcast: ${TOPOLOGY_NAMES.join(", ")}`,
      { defaultText: "grid" },
    ),
    statementPause: option(
      inUnit("milliseconds", integer(1, 60_000)),
      "pause for up to this many milliseconds between some statements of a transaction",
    ),
    valueSize: option(
      inUnit("bytes", integer(1, 16_000_000)),
      "pad written values to this many bytes",
    ),
    rowCount: option(
      integer(0, 100_000),
      "rows that the workload rows starts with, in --key-count tables",
      { defaultText: "5000" },
    ),
    burst: option(
      seconds(0.1),
      "send as fast as the system responds for this many seconds, then at --rate for twice as long",
    ),
  }),
  ...inGroup("Faults", {
    failoverTimeout: option(
      seconds(0),
      "maximum seconds that a fault on the leader waits for another node to lead; a run without --time-limit is extended by up to this much",
      { default: 30 },
    ),
    flipFlop: toggle(
      "inject and heal faults at random times, as Maelstrom does, instead of in targeted episodes",
    ),
    ioSites: option(
      BOOLEAN,
      "list the calls with which servers change their disks, by file pattern",
      { defaultText: "on with the faults crash-point and power-loss" },
    ),
    unboundedCorruption: toggle(
      "let the corruption and byzantine faults hit any data on any number of nodes, which no system is guaranteed to survive",
      { formerly: "unboundedDamage" },
    ),
  }),
  ...inGroup("Checking", {
    consistencyModels: option(
      commaSeparated<string | readonly ClaimedModel[]>("sequential,causal"),
      "comma-separated consistency models to check",
      { defaultText: "those that the system claims, or else strict-serializable for transactions" },
    ),
    availability: option(
      availability,
      "fraction of operations that must succeed: 0 to 1, or total",
      { defaultText: "no minimum" },
    ),
    thresholds: option(
      thresholds,
      `time limits such as latency-p99=50ms, for: ${THRESHOLD_NAMES.join(", ")}`,
      { flag: "threshold", default: {} },
    ),
    failOnLog: option(
      logPatterns,
      "a regular expression for node log lines that make the run invalid; panics and failed assertions always do",
      { default: [] },
    ),
    ignoreLog: option(
      logPatterns,
      "a regular expression for node log lines that never make the run invalid",
      { default: [] },
    ),
    knownFailures: option(
      listOf(text("the name of a failure, or a part of it", /\w/)),
      "a failure that does not make a run invalid: its name as a hunt prints it, or a part of that name",
      { flag: "known-failure", default: [] },
    ),
    invariants: toggle(
      "check assertions and, in the simulator, the nodes' internal state; --no-invariants checks only the client history",
      { default: true },
    ),
    audit: option(
      BOOLEAN,
      "at the end, restart each node and check that its own copy has all acknowledged writes; uses the workload write-once or set",
      { defaultText: "only in a hunt on real nodes, if the client has readReplica" },
    ),
    auditTimeout: option(
      seconds(0.1),
      "seconds that the audit waits for an incomplete replica that makes no progress",
      { defaultText: "20" },
    ),
    checkerTimeout: option(seconds(), "seconds allowed for checking the history of a run", {
      default: 60,
    }),
    allowUndecided: toggle(
      "call transactions valid if no anomaly was found, as Elle does, even if a model is undecided at the checker timeout",
    ),
  }),
};

/** For `run` and suites. */
export const SINGLE_RUNS = {
  ...inGroup("Workload", {
    timeLimit: option(seconds(1), "seconds to run the workload and the faults", {
      default: 20,
      withBin: 60,
    }),
    testCount: option(
      integer(1, MOST.runs),
      "number of runs, with consecutive seeds; stops at the first violation",
      { default: 1 },
    ),
  }),
  ...inGroup("Faults", {
    partitionPort: option(
      listOf(integer(1, 65_535)),
      "with --on docker or kubernetes: partition only this port",
      { default: [], defaultText: "all ports" },
    ),
  }),
  ...inGroup("Checking", {
    checkDeterminism: toggle(
      "with --on sim: first run the plan twice, and report the first event that differs",
    ),
  }),
  ...inGroup("Output", {
    telemetry: toggle(
      "send operations and faults to the OpenTelemetry collector at OTEL_EXPORTER_OTLP_ENDPOINT",
    ),
  }),
};

/** For `run` and `replay`. */
export const DRIVER = {
  ...inGroup("System", {
    on: option(
      oneOf(["local", "docker", "kubernetes", "sim"]),
      "driver: local (processes), docker (containers), kubernetes (pods) or sim (deterministic simulator)",
      { default: "local" },
    ),
  }),
  ...inGroup("Kubernetes", {
    context: option(
      text("a name"),
      "on Kubernetes: the context of your kubeconfig; the current one is never used",
    ),
    registry: option(
      text("a prefix such as registry.example.com/team", /^\w[\w.-]*(:\d+)?(\/[\w.-]+)*\/?$/),
      "on Kubernetes: push the images that Faultline builds here, as in registry.example.com/team",
      { defaultText: "the cluster's machines already have them" },
    ),
  }),
};

/** For `run` and `challenge`. */
export const LOGS = inGroup("Output", {
  logStderr: toggle("show the nodes' stderr during the run"),
  logNetSend: toggle("with --on local, or a simulated --bin: show each message when it is sent"),
  logNetRecv: toggle(
    "with --on local, or a simulated --bin: show each message when it is received",
  ),
});

export const JSON_FLAG = inGroup("Output", { json: toggle("print the result as JSON on stdout") });

/** The keys of a suite's `run`. */
export const SUITE_OPTIONS = { ...VARIED, ...COMMON, ...SINGLE_RUNS };

/** The options of `run()`. */
export const RUN_OPTIONS = { ...SUBJECT, ...DRIVER, ...SUITE_OPTIONS, ...LOGS };

/** The flags of `faultline run`. */
export const RUN_FLAGS = {
  system: option(
    text("a name"),
    "a built-in system (see: faultline list systems), or one defined in faultline.config.ts",
    { isPositional: true },
  ),
  ...inGroup("System", {
    bin: option(
      text("a path"),
      "test this Maelstrom program instead of a named system; pass its arguments after --",
    ),
    nodes: option(commaSeparated("a,b,c"), "with --bin: comma-separated node names", {
      defaultText: "n1 to n5",
    }),
    initTimeout: option(seconds(0.1), "with --bin: seconds that a node has to respond to init", {
      defaultText: "10",
    }),
  }),
  ...RUN_OPTIONS,
  ...inGroup("Kubernetes", {
    dryRun: toggle(
      "check permissions and admission, print what the run would touch, and change nothing",
    ),
  }),
  ...JSON_FLAG,
};
