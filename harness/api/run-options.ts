import type { z } from "zod";
import { SYSTEMS } from "../../systems-under-test/registry.ts";
import type { Workload } from "../../workloads/workload.ts";
import { UsageError } from "../core/errors.ts";
import type { TransactionShape } from "../core/plans/plan.ts";
import type { ThresholdName } from "../core/plans/thresholds.ts";
import type { TopologyName } from "../core/plans/topology.ts";
import { unknownName } from "../core/unknown-name.ts";
import type { ClaimedModel } from "../core/verdicts/consistency.ts";
import { type AimedFault, faultText, parseFaultList } from "../nemesis/aim/fault-list.ts";
import { type CustomFault, faultOf } from "../nemesis/defined-fault.ts";
import type { Fault } from "../nemesis/fault.ts";
import { SEED_VARIABLE } from "../run/case.ts";
import { defaultsOf, type RunFlags, runFlagsSchema } from "../run/plan/run-request.ts";
import { findSystem } from "../system/find-system.ts";
import type { System } from "../system/system.ts";
import type { AcceptedFaultName } from "./compat/old-names.ts";
import { trackEndpoints } from "./track-endpoints.ts";

/** The options of a run. Each matches a flag of `faultline run` and has the same default. Times are in seconds. */
export interface RunOptions {
  /** The result of `defineSystem`, or the name of a system that is built in or defined in faultline.config.ts. */
  readonly system: System | string;
  /** The result of `defineWorkload`, or a built-in workload's name. Default: the first that fits the system. */
  readonly workload?: Workload | string;
  /**
   * Fault names, results of `defineFault`, and either of them with a target or a trigger: `{ fault: "kill", target: "worker" }`.
   * Default: the default faults that driver and system support.
   */
  readonly nemesis?:
    | "none"
    | "all"
    | readonly (AcceptedFaultName | CustomFault | AimedFault<AcceptedFaultName | CustomFault>)[];
  readonly nemesisInterval?: number;
  /** The maximum time that a fault on the leader waits for another node to lead. Default: 30. */
  readonly failoverTimeout?: number;
  /** Injects and heals faults at random times, as Maelstrom does, instead of in scenarios. */
  readonly flipFlop?: boolean;
  /** On `docker`: partitions block only these ports. Default: all ports. */
  readonly partitionPort?: number | readonly number[];
  /** Lets corruption hit any data on any number of nodes, which no system is guaranteed to survive. */
  readonly unboundedDamage?: boolean;
  /** The file that defines the system that `system` names. Default: faultline.config.ts. */
  readonly config?: string;
  /** The driver. `local`: child processes. `docker`: containers. `kubernetes`: pods. `sim`: the simulator, for Node.js programs. */
  readonly on?: "local" | "docker" | "kubernetes" | "sim";
  /** On `kubernetes`: the context of your kubeconfig. There is no default. */
  readonly context?: string;
  /** On `kubernetes`: where to push the images that Faultline builds, such as `registry.example.com/team`. */
  readonly registry?: string;
  readonly nodeCount?: number;
  /** The number of clients, or `"2n"` for two per node. */
  readonly concurrency?: number | `${number}n`;
  /** Operations per second, over all clients. */
  readonly rate?: number;
  readonly timeLimit?: number;
  readonly keyCount?: number;
  /** The number of distinct values to write. Default: every value is unique. */
  readonly valueCount?: number;
  readonly minTxnLength?: number;
  readonly maxTxnLength?: number;
  readonly maxWritesPerKey?: number;
  readonly keyDist?: TransactionShape["keyDistribution"];
  /** The neighbor topology of the `broadcast` workload. Default: `grid`. */
  readonly topology?: TopologyName;
  /** The mean delay between nodes, in milliseconds. */
  readonly latency?: number;
  readonly latencyDist?: "constant" | "uniform" | "exponential";
  /** The percentage of messages between nodes that are lost. */
  readonly loss?: number;
  /** The percentage of messages between nodes that are delivered twice. */
  readonly duplicate?: number;
  /** The percentage of messages between nodes that may arrive out of order. */
  readonly reorder?: number;
  /** The models to check. Default: those that the system claims. */
  readonly consistencyModels?: string | readonly ClaimedModel[];
  readonly checkerTimeout?: number;
  /** The number of runs, with consecutive seeds. They stop at the first violation. Default: 1. */
  readonly testCount?: number;
  /** On `sim`: first runs the plan twice, and throws if any event differs. */
  readonly checkDeterminism?: boolean;
  /** The system's settings, as for `--set`. */
  readonly settings?: Readonly<Record<string, string | number | boolean>>;
  /** Planted bugs (deliberate defects) to enable in a built-in system. */
  readonly bugs?: readonly string[];
  /** The fraction of operations that must succeed, from 0 to 1. */
  readonly availability?: number;
  /** Upper limits on durations: `{ "latency-p99": "50ms", recovery: "2s" }`. */
  readonly thresholds?: Readonly<Partial<Record<ThresholdName, string>>>;
  /** Log lines that make the run invalid, in addition to panics, failed assertions and the system's own patterns. */
  readonly failOnLog?: RegExp | string | readonly (RegExp | string)[];
  /** Log lines that never make the run invalid, such as a known panic. */
  readonly ignoreLog?: RegExp | string | readonly (RegExp | string)[];
  /** Seeds all random choices. Default: the FAULTLINE_SEED variable, or a new seed for each run. */
  readonly seed?: number;
  /** Sends operations and faults to the OpenTelemetry collector at OTEL_EXPORTER_OTLP_ENDPOINT. */
  readonly telemetry?: boolean;
  /** Sends the nodes' stderr to `log`, or else to stderr. */
  readonly logStderr?: boolean;
  /** On `local`: logs each message when it is sent. */
  readonly logNetSend?: boolean;
  /** On `local`: logs each message when it is received. */
  readonly logNetRecv?: boolean;
  /** The parent folder of run folders. Default: `results`. */
  readonly out?: string;
  /** Stops the run gracefully: faults are healed, and the history so far is checked. */
  readonly signal?: AbortSignal;
  /** Receives progress messages. Default: they are discarded. */
  readonly log?: (message: string) => void;
}

/** Flags that are not options, and what to use instead. */
const FLAGS_ONLY = {
  bug: "Use bugs.",
  set: "Use settings.",
  threshold: "Use thresholds.",
  json: "The result's verdict is the content of verdict.json.",
  bin: "Test a Maelstrom program with faultline run --bin.",
  args: "Test a Maelstrom program with faultline run --bin.",
  nodes: "Use nodeCount. Only the nodes of a Maelstrom program can be named.",
  dryRun: "Use faultline run --dry-run.",
  isTimeLimitSet: "Use timeLimit.",
  initTimeout: "Set readyTimeout in the system's definition.",
} as const satisfies Partial<Record<keyof RunFlags, string>>;

/** The compiler rejects this list if a flag is neither a typed option nor in {@link FLAGS_ONLY}. */
const OPTIONS = [
  ...(Object.keys(runFlagsSchema.shape).filter((flag) => !(flag in FLAGS_ONLY)) as Exclude<
    keyof RunFlags,
    keyof typeof FLAGS_ONLY
  >[]),
  "bugs",
  "settings",
  "thresholds",
  "signal",
  "log",
] satisfies readonly (keyof RunOptions)[];

export interface Request {
  readonly flags: RunFlags;
  readonly system: System;
  /** Null if `flags` selects the workload. */
  readonly workload: Workload | null;
  readonly definedFaults: readonly Fault<string>[];
}

/** @throws UsageError listing each invalid option and what was expected. */
export async function requestOf(options: RunOptions): Promise<Request> {
  const {
    bugs,
    log: _,
    nemesis,
    settings = {},
    signal: __,
    system,
    thresholds = {},
    workload,
    ...others
  } = options;
  const unknown = Object.keys(others).find((option) => !OPTIONS.some((it) => it === option));
  if (unknown !== undefined && unknown in FLAGS_ONLY)
    throw new UsageError(`Unknown option '${unknown}'`, {
      hint: FLAGS_ONLY[unknown as keyof typeof FLAGS_ONLY],
    });
  if (unknown !== undefined) throw unknownName("option", unknown, OPTIONS);
  const faults = listedFaults(nemesis);
  const name = typeof system === "string" ? system : system.name;
  const found =
    typeof system === "string"
      ? await findSystem({ system, config: others.config, args: [] }, SYSTEMS)
      : system;
  const given = {
    ...defaultsOf({}, found),
    seed: process.env[SEED_VARIABLE],
    ...Object.fromEntries(Object.entries(others).filter(([, value]) => value !== undefined)),
    system: name,
    workload: typeof workload === "object" ? workload.name : workload,
    nemesis:
      typeof nemesis === "object"
        ? faults.flatMap(({ custom, text }) => (custom ? [] : text)).join() || "none"
        : nemesis,
    bug: bugs,
    set: Object.entries(settings).map(([name, value]) => `${name}=${value}`),
    threshold: Object.entries(thresholds).map((pair) => pair.join("=")),
    isTimeLimitSet: options.timeLimit !== undefined,
    args: [],
    json: false,
  };
  const flags = parsedOptions(runFlagsSchema, given, "run");
  const request = {
    flags,
    system: found,
    workload: typeof workload === "object" ? workload : null,
    definedFaults: [],
  };
  const custom = [...new Set(faults.flatMap((it) => it.custom ?? []))];
  if (custom.length === 0) return request;
  const { endpointOf, system: tracked } = trackEndpoints(found);
  return {
    ...request,
    system: tracked,
    definedFaults: custom.map((definition) => ({
      ...faultOf(definition, endpointOf),
      aims: faults.flatMap((it) => (it.custom === definition ? parseFaultList(it.text) : [])),
    })),
  };
}

/** Each entry of the `nemesis` option in the syntax of the command line, with its definition if it is a custom fault. */
function listedFaults(
  nemesis: RunOptions["nemesis"],
): readonly { text: string; custom?: CustomFault }[] {
  if (typeof nemesis !== "object") return [];
  return [nemesis].flat().map((entry) => {
    if (isCustom(entry)) return { text: entry.name, custom: entry };
    if (typeof entry === "string" || !isCustom(entry?.fault))
      return { text: faultText(entry as string | AimedFault) };
    return { text: faultText({ ...entry, fault: entry.fault.name }), custom: entry.fault };
  });
}

function isCustom(entry: unknown): entry is CustomFault {
  return (
    typeof entry === "object" &&
    entry !== null &&
    ("inject" in entry || "heal" in entry || "cure" in entry)
  );
}

/** @throws UsageError listing each invalid option and what was expected. */
export function parsedOptions<Schema extends z.ZodType>(
  schema: Schema,
  given: Readonly<Record<string, unknown>>,
  command: "run" | "hunt",
): z.infer<Schema> {
  const parsed = schema.safeParse(given);
  if (parsed.success) return parsed.data;
  const problems = parsed.error.issues.map(({ message, path }) => {
    const name = String(path[0]);
    return `${name} ${JSON.stringify(given[name])}: ${message}`;
  });
  throw new UsageError(problems.join("\n"), {
    hint: `Options of ${command} have the names and meanings of the flags that \`faultline ${command} --help\` lists.`,
  });
}
