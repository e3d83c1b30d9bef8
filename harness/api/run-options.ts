import type { z } from "zod";
import type { Workload } from "../../workloads/workload.ts";
import { UsageError } from "../core/errors.ts";
import type { FaultName } from "../core/faults.ts";
import type { ThresholdName } from "../core/thresholds.ts";
import { unknownName } from "../core/unknown-name.ts";
import { type FaultDefinition, faultOf } from "../nemesis/defined-fault.ts";
import type { Fault } from "../nemesis/fault.ts";
import { SEED_VARIABLE } from "../run/case.ts";
import { defaultsOf, type RunFlags, runFlagsSchema } from "../run/plan/run-request.ts";
import { findSystem } from "../system/find-system.ts";
import type { System } from "../system/system.ts";
import { listening } from "./listening.ts";

/** What is run, and how: each option is a flag of `faultline run`, and has its default. Times are seconds. */
export interface RunOptions {
  /** What `defineSystem` gives, or the name of one that comes with Faultline or stands in faultline.config.ts. */
  readonly system: System | string;
  /** What `defineWorkload` gives, or the name of one that comes with Faultline. Left out: the first that fits the system. */
  readonly workload?: Workload | string;
  /** Names of faults, and what `defineFault` gives. Left out: partitions, kills, pauses and their like, as far as they are possible. */
  readonly nemesis?: "none" | "all" | readonly (FaultName | FaultDefinition)[];
  readonly nemesisInterval?: number;
  /** `local`: child processes; `docker`: containers; `sim`: virtual time, for systems that come with Faultline. */
  readonly on?: "local" | "docker" | "sim";
  readonly nodeCount?: number;
  /** Clients: a number, or `"2n"` for two a node. */
  readonly concurrency?: number | `${number}n`;
  /** Operations a second, over all clients. */
  readonly rate?: number;
  readonly timeLimit?: number;
  readonly keyCount?: number;
  /** Of the system: what `--set` sets. */
  readonly settings?: Readonly<Record<string, string | number | boolean>>;
  /** Planted bugs of systems that come with Faultline. */
  readonly bugs?: readonly string[];
  /** The share of operations that must succeed, 0 to 1. */
  readonly availability?: number;
  /** What may take so long and no longer: `{ "latency-p99": "50ms", recovery: "2s" }`. */
  readonly thresholds?: Readonly<Partial<Record<ThresholdName, string>>>;
  /** Decides all that is random. Left out: what the variable FAULTLINE_SEED says, or another one each time. */
  readonly seed?: number;
  /** Sends operations and faults to an OpenTelemetry collector, as the variable OTEL_EXPORTER_OTLP_ENDPOINT says. */
  readonly telemetry?: boolean;
  /** Where run folders go; left out: `results`. */
  readonly out?: string;
  /** Ends the run early, in order: faults are healed, and what was recorded is judged. */
  readonly signal?: AbortSignal;
  /** Is told what happens; left out: nobody is. */
  readonly log?: (message: string) => void;
}

export interface Request {
  readonly flags: RunFlags;
  readonly system: System;
  /** Null: `flags` name it. */
  readonly workload: Workload | null;
  readonly definedFaults: readonly Fault<string>[];
}

/** @throws UsageError naming each option that is wrong, and what was expected. */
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
  const known = Object.keys(runFlagsSchema.shape);
  const unknown = Object.keys(others).find((option) => !known.includes(option));
  if (unknown !== undefined) throw unknownName("option", unknown, known);
  const faults = typeof nemesis === "object" ? nemesis : [];
  const name = typeof system === "string" ? system : system.name;
  const given = {
    ...defaultsOf({ system: name }),
    seed: process.env[SEED_VARIABLE],
    ...Object.fromEntries(Object.entries(others).filter(([, value]) => value !== undefined)),
    system: name,
    workload: typeof workload === "object" ? workload.name : workload,
    nemesis:
      typeof nemesis === "object"
        ? faults.filter((it) => typeof it === "string").join() || "none"
        : nemesis,
    bug: bugs,
    set: Object.entries(settings).map(([name, value]) => `${name}=${value}`),
    threshold: Object.entries(thresholds).map((pair) => pair.join("=")),
    args: [],
    json: false,
  };
  const flags = parsedOptions(runFlagsSchema, given, "run");
  const found = typeof system === "string" ? await findSystem(flags) : system;
  const request = {
    flags,
    system: found,
    workload: typeof workload === "object" ? workload : null,
    definedFaults: [],
  };
  const own = faults.filter((it) => typeof it === "object");
  if (own.length === 0) return request;
  const { endpointOf, system: told } = listening(found);
  return { ...request, system: told, definedFaults: own.map((it) => faultOf(it, endpointOf)) };
}

/** @throws UsageError naming each option that is wrong, and what was expected. */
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
