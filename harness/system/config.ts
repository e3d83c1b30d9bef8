import { dirname, resolve } from "node:path";
import { z } from "zod";
import { currentForm, type OldSystemForm } from "../api/compat/old-system-forms.ts";
import type { Server } from "../cluster/server/server.ts";
import { UsageError } from "../core/errors.ts";
import { MOST } from "../core/plans/limits.ts";
import { durationMs, THRESHOLD_NAMES } from "../core/plans/thresholds.ts";
import {
  type AimedFault,
  faultText,
  parseFaultList,
  storedFaultList,
} from "../nemesis/aim/fault-list.ts";
import { type DefinedSystem, systemOf } from "./define-system.ts";
import type { NodeDefinition, SystemDefinition } from "./definition.ts";
import { definitionSchema } from "./definition-schema.ts";
import { strictOptions } from "./strict-options.ts";
import type { System } from "./system.ts";

const name = z.string().min(1);
/** Job ids contain this text, so it must not depend on which name of a fault the user wrote. */
const faultList = z
  .custom<string | AimedFault | readonly (string | AimedFault)[]>()
  .transform((given, context) => {
    try {
      const text = name.parse([given].flat().map(faultText).join());
      parseFaultList(text);
      return storedFaultList(text);
    } catch (thrown) {
      const message =
        thrown instanceof UsageError
          ? `${thrown.message}. ${thrown.hint}`
          : "expected a list of faults";
      context.issues.push({ code: "custom", message, input: given });
      return z.NEVER;
    }
  });
const seconds = z.number().positive().max(MOST.timeLimitS);
const settings = z.record(z.string(), z.coerce.string());

/** A value of the `system` axis: a name, or a name with settings. */
const systemSchema = z.union([
  name.transform((system) => ({ name: system, settings: {} as Record<string, string> })),
  strictOptions({ name, settings: settings.default({}) }),
]);

const driverSchema = z.enum(["sim", "local", "docker"]);

/** Selects the jobs that match every given field. */
const matchSchema = strictOptions({
  system: name.optional(),
  settings: settings.optional(),
  workload: name.optional(),
  nemesis: faultList.optional(),
  driver: driverSchema.optional(),
  nodeCount: z.number().int().positive().optional(),
});
export type JobMatch = z.infer<typeof matchSchema>;

/** Flags of `faultline run` that apply to all jobs of a suite. */
const runSchema = strictOptions({
  timeLimit: seconds.default(20),
  nemesisInterval: seconds.default(5),
  rate: z.number().nonnegative().default(200),
  concurrency: z.string().default("2n"),
  keyCount: z.number().int().positive().default(5),
  /** The fraction of operations that must succeed, from 0 to 1. */
  availability: z.number().min(0).max(1).optional(),
  /** Upper limits on durations, such as `{ "latency-p99": "50ms" }`. */
  thresholds: z
    .partialRecord(
      z.enum(THRESHOLD_NAMES),
      z.string().refine((text) => durationMs(text) !== null, "expected a time such as 50ms or 2s"),
    )
    .default({}),
  /** Number of runs per job, with consecutive seeds. The job stops at the first violation. */
  testCount: z.number().int().positive().default(1),
});

/** A canary is a planted bug that must be found. Otherwise the suite run is inconclusive. */
const canarySchema = strictOptions({
  system: name,
  bug: name,
  /** `settings` and `workload` default to those that the system lists for the bug. */
  settings: settings.optional(),
  workload: name.optional(),
  nemesis: faultList.optional(),
  driver: driverSchema.default("sim"),
  nodeCount: z.number().int().positive().default(5),
  timeLimit: seconds.optional(),
  testCount: z.number().int().positive().default(20),
});

/** Declares that the matching jobs must find a violation, because their configuration lacks a guarantee. */
const expectationSchema = strictOptions({
  match: matchSchema,
  outcome: z.literal("violation"),
  /** Default: any anomaly. */
  anomaly: name.optional(),
  why: z.string().min(1),
});

/** Keeps a known violation from failing the suite run until a date. Matches a fingerprint, never a job. */
const quarantineSchema = strictOptions({
  fingerprint: z.string().regex(/^[0-9a-f]{12}$/, "expected the 12 hex digits of a fingerprint"),
  owner: z.string().min(1),
  link: z.url(),
  /** The last day on which the entry applies. */
  until: z.iso.date(),
});
export type Quarantine = z.infer<typeof quarantineSchema>;

const suiteSchema = strictOptions({
  /** The time budget, in wall-clock seconds. */
  budget: seconds,
  /** Number of jobs to run in parallel on one machine. */
  jobs: z.number().int().positive().max(MOST.jobs).optional(),
  axes: strictOptions({
    system: z.array(systemSchema).min(1),
    workload: z.array(name).min(1),
    nemesis: z.array(faultList).min(1),
    driver: z.array(driverSchema).min(1),
    nodeCount: z.array(z.number().int().positive()).min(1).default([5]),
  }),
  /** Adds these built-in systems' configurations as jobs, on each driver. Known anomalies become canaries. */
  configurationsOf: z.array(name).default([]),
  exclude: z.array(matchSchema).default([]),
  weights: z
    .array(strictOptions({ match: matchSchema, weight: z.number().positive() }))
    .default([]),
  expectations: z.array(expectationSchema).default([]),
  canaries: z.array(canarySchema).default([]),
  run: runSchema.prefault({}),
  /** Number of reruns after a violation, to measure how often it reproduces. */
  remeasure: z.number().int().nonnegative().default(3),
  quarantine: z.array(quarantineSchema).default([]),
});
export type Suite = z.infer<typeof suiteSchema>;

const shortName = z.string().regex(/^[a-z0-9-]+$/, "expected a name such as nightly");

/** Replaces each system with its definition in today's form, named after its key. */
function definitionsIn(systems: unknown): unknown {
  if (typeof systems !== "object" || systems === null) return systems;
  const entries = Array.isArray(systems)
    ? systems.map((system, at) => [system?.name ?? `${at}`, system])
    : Object.entries(systems);
  return Object.fromEntries(
    entries.map(([name, system]) =>
      typeof system === "object" && system !== null
        ? [name, { ...(system.definition ?? currentForm(system)), name }]
        : [name, system],
    ),
  );
}

export const configSchema = strictOptions({
  systems: z.preprocess(definitionsIn, z.record(shortName, definitionSchema)).default({}),
  suites: z.record(shortName, suiteSchema).default({}),
});

/** The content of faultline.config.ts, as the user writes it. */
export interface Config {
  /** Results of `defineSystem`: a list, or an object whose keys replace their names. */
  readonly systems?:
    | readonly DefinedSystem[]
    | Readonly<
        Record<
          string,
          DefinedSystem | (Omit<SystemDefinition, "name"> & OldSystemForm<NodeDefinition>)
        >
      >;
  readonly suites?: Readonly<Record<string, z.input<typeof suiteSchema>>>;
}

/** The configuration with all defaults applied. */
export interface ResolvedConfig {
  readonly systems: Readonly<Record<string, System & { readonly nodes: Server }>>;
  readonly suites: Readonly<Record<string, Suite>>;
}

/** Provides types for your editor. The values are validated when the file is loaded. */
export function defineConfig(config: Config): Config {
  return config;
}

/** @throws UsageError naming the file, and the path and value of each invalid entry. */
export function parseConfig(document: unknown, file: string): ResolvedConfig {
  const parsed = configSchema.safeParse(document);
  if (parsed.success) {
    const systems = Object.values(parsed.data.systems).map((definition) => [
      definition.name,
      inFile(systemOf(definition), file),
    ]);
    return { systems: Object.fromEntries(systems), suites: parsed.data.suites };
  }
  const given = { ...Object(document), systems: definitionsIn(Object(document).systems) };
  const problems = parsed.error.issues.map(
    ({ path, message }) =>
      `  ${path.join(".") || "(all)"} ${valueAt(path.length > 0 ? given : document, path)}: ${message}`,
  );
  throw new UsageError(`${file} is not a valid configuration:\n${problems.join("\n")}`, {
    hint: "See docs/nightly.md for a complete example, and docs/test-your-own-service.md for defining your own system.",
  });
}

function inFile<S extends { readonly nodes: Server }>(system: S, config: string): S {
  return { ...system, config, nodes: { ...system.nodes, folder: dirname(resolve(config)) } };
}

function valueAt(document: unknown, path: readonly PropertyKey[]): string {
  let value = document;
  for (const step of path) value = (value as Record<PropertyKey, unknown> | undefined)?.[step];
  return value === undefined ? "is missing" : (JSON.stringify(value) ?? "").slice(0, 100);
}
