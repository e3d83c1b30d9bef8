import type { Argv } from "yargs";
import { SYSTEMS } from "../../systems-under-test/registry.ts";
import { THRESHOLD_NAMES } from "../core/plans/thresholds.ts";
import { TOPOLOGY_NAMES } from "../core/plans/topology.ts";
import { RUN_DEFAULTS } from "../run/plan/run-defaults.ts";
import { defaultsOf, type RunFlags, runFlagsSchema } from "../run/plan/run-request.ts";
import type { System } from "../system/system.ts";
import { declareFlagGroups, invalidFlags, SHARED_FLAGS, toggle, valued } from "./flags.ts";

const D = RUN_DEFAULTS;
const percent = "percent of messages between nodes that are";
const RUN_FLAGS = {
  System: {
    on: valued(
      "driver: local (processes), docker (containers), kubernetes (pods) or sim (deterministic simulator)",
      {
        default: D.on,
      },
    ),
    "node-count": valued("number of nodes [default: 5, or the system's usual cluster size]"),
    set: valued(
      "a system setting, as key=value (repeatable; for defaults see: faultline list settings)",
    ),
    bug: SHARED_FLAGS.bug,
    config: valued("file that defines your own systems [default: faultline.config.ts]"),
    bin: valued(
      "test this Maelstrom program instead of a named system; pass its arguments after --",
      { type: "string" },
    ),
    nodes: valued("with --bin: comma-separated node names [default: n1 to n5]"),
    "init-timeout": valued("with --bin: seconds that a node has to respond to init [default: 10]"),
  },
  Kubernetes: {
    context: SHARED_FLAGS.context,
    registry: SHARED_FLAGS.registry,
    "dry-run": toggle("check the permissions, print what the run would touch, and change nothing"),
  },
  Workload: {
    workload: SHARED_FLAGS.workload,
    "time-limit": valued(`seconds to run the workload and the faults ${bothDefaults("timeLimit")}`),
    concurrency: valued(`number of clients; 2n means two per node ${bothDefaults("concurrency")}`),
    rate: valued(`average operations per second, over all clients ${bothDefaults("rate")}`),
    "key-count": valued(`number of keys ${bothDefaults("keyCount")}`),
    "value-count": valued(
      "number of distinct values to write, starting at 0 [default: every value is unique]",
    ),
    "min-txn-length": valued("minimum micro-operations per transaction", {
      default: D.minTxnLength,
    }),
    "max-txn-length": valued("maximum micro-operations per transaction", {
      default: D.maxTxnLength,
    }),
    "max-writes-per-key": valued("transactional writes to a key before a new key replaces it", {
      default: D.maxWritesPerKey,
    }),
    "key-dist": valued("key distribution in transactions: exponential or uniform", {
      default: D.keyDist,
    }),
    topology: valued(
      `neighbor topology for broadcast: ${TOPOLOGY_NAMES.join(", ")} [default: grid]`,
    ),
    seed: valued("seed for all random choices of the workload and the faults [default: random]"),
    "test-count": valued("number of runs, with consecutive seeds; stops at the first violation", {
      default: D.testCount,
    }),
  },
  Faults: {
    faults: valued(
      "faults to inject: a comma-separated list, all or none (see: faultline list faults). Aim a fault with target, between or duration, as in kill:target=worker,partition:target=db:duration=3s. Make it wait for a trigger with after=/LOG PATTERN/, after=leader-change, after=restart or after=rare-log [default: those of partition, kill, pause, power-loss, packet and byzantine that the system and driver support; none with --bin]",
      { alias: "nemesis" },
    ),
    "fault-interval": valued(
      `average seconds between two faults of the same type ${bothDefaults("nemesisInterval")}`,
      { alias: "nemesis-interval" },
    ),
    "failover-timeout": valued(
      "maximum seconds that a fault on the leader waits for another node to lead; without --time-limit, the run is extended by up to this much",
      { default: D.failoverTimeout },
    ),
    "flip-flop": toggle(
      "inject and heal faults at random times, as Maelstrom does, instead of in targeted scenarios",
    ),
    "partition-port": valued(
      "with --on docker or kubernetes: partition only this port (repeatable) [default: all ports]",
    ),
    "unbounded-damage": SHARED_FLAGS.unboundedDamage,
  },
  Network: {
    latency: valued("mean delay between nodes, in milliseconds", { default: D.latency }),
    "latency-dist": valued("delay distribution: constant, uniform or exponential", {
      default: D.latencyDist,
    }),
    loss: valued(`${percent} lost`, { default: D.loss }),
    duplicate: valued(`${percent} delivered twice`, { default: D.duplicate }),
    reorder: valued(`${percent} allowed to arrive out of order`, { default: D.reorder }),
  },
  Checking: {
    "consistency-models": valued(
      "comma-separated consistency models to check [default: those that the system claims, or else strict-serializable for transactions]",
    ),
    availability: valued(
      "fraction of operations that must succeed: 0 to 1, or total [default: no minimum]",
    ),
    threshold: valued(
      `a time limit such as latency-p99=50ms (repeatable), for: ${THRESHOLD_NAMES.join(", ")} [default: none]`,
    ),
    "fail-on-log": valued(
      "a regular expression for node log lines that make the run invalid (repeatable); panics and failed assertions always do",
    ),
    "ignore-log": valued(
      "a regular expression for node log lines that never make the run invalid (repeatable)",
    ),
    "checker-timeout": valued("seconds allowed for checking the history", {
      default: D.checkerTimeout,
    }),
    "check-determinism": toggle(
      "with --on sim: first run the plan twice, and report the first event that differs",
    ),
  },
  Output: {
    out: SHARED_FLAGS.out,
    json: toggle("print verdict.json on stdout"),
    telemetry: toggle(
      "send operations and faults to the OpenTelemetry collector at OTEL_EXPORTER_OTLP_ENDPOINT",
    ),
  },
};

/** Declares the flags of `run`. Values are checked by {@link parseRunFlags}. */
export function declareRunFlags<T>(yargs: Argv<T>): Argv<T> {
  return declareLogFlags(declareFlagGroups(yargs, RUN_FLAGS));
}

/** Declares Maelstrom's flags for logging node output and messages. */
export function declareLogFlags<T>(yargs: Argv<T>): Argv<T> {
  return declareFlagGroups(yargs, {
    Output: {
      "log-stderr": toggle("show the nodes' stderr during the run"),
      "log-net-send": toggle("show each message when it is sent"),
      "log-net-recv": toggle("show each message when it is received"),
    },
  });
}

/** Help text for a default that depends on other flags. {@link parseRunFlags} fills in the value. */
function bothDefaults(name: keyof typeof RUN_DEFAULTS): string {
  const withBin = defaultsOf({ bin: "", workload: "txn-list-append" })[name];
  const which = name === "keyCount" ? "with --bin and transactions" : "with --bin";
  return `[default: ${RUN_DEFAULTS[name]}; ${withBin} ${which}]`;
}

/**
 * Validates the flags and fills in defaults.
 * @param system provides its own defaults. Default: the built-in system that the flags name.
 * @throws UsageError naming each bad flag, its value and what was expected.
 */
export function parseRunFlags(argv: Readonly<Record<string, unknown>>, system?: System): RunFlags {
  const after = argv["--"];
  const parsed = runFlagsSchema.safeParse({
    ...defaultsOf(argv, system ?? SYSTEMS.find(({ name }) => name === argv.system)),
    ...argv,
    isTimeLimitSet: argv.timeLimit !== undefined,
    args: Array.isArray(after) ? after : [],
  });
  if (parsed.success) return parsed.data;
  throw invalidFlags("run", parsed.error, argv);
}
