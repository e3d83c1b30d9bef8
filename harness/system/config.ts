import { dirname, resolve } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { z } from "zod";
import type { Server } from "../cluster/server/server.ts";
import { type OldOptions, withStoredFaults } from "../compat/old-names.ts";
import { currentForm, type OldSystemForm } from "../compat/old-system-forms.ts";
import { UsageError } from "../core/errors.ts";
import { IN_PLAIN_ENGLISH, valueAt } from "../core/plain-issues.ts";
import { MOST } from "../core/plans/limits.ts";
import {
  type AimedFault,
  faultText,
  parseFaultList,
  storedFaultList,
} from "../nemesis/aim/fault-list.ts";
import { HUNT_OPTIONS } from "../options/hunt-options.ts";
import type { InputOf } from "../options/option.ts";
import { parseOptions } from "../options/parse-options.ts";
import { SUITE_OPTIONS } from "../options/run-options.ts";
import type { DefinedSystem } from "./define-system.ts";
import type { NodeDefinition, SystemDefinition } from "./definition.ts";
import { definitionSchema } from "./definition-schema.ts";
import { strictOptions } from "./strict-options.ts";
import type { System } from "./system.ts";
import { secondsSchema } from "./system-fields.ts";
import { systemOf } from "./system-of.ts";

const name = z.string().min(1);
/** Job ids contain this text, so it must not depend on which name of a fault the user wrote. */
const faultList = z.custom<string | AimedFault | readonly (string | AimedFault)[]>().transform(
  reporting((given) => {
    const text = [given].flat().map(faultText).join();
    parseFaultList(text);
    return storedFaultList(text);
  }),
);
const settings = z.record(z.string(), z.coerce.string());

/** A value of the `system` axis: a name, or a name with settings. */
const systemSchema = z.union([
  name.transform((system) => ({ name: system, settings: {} as Record<string, string> })),
  strictOptions({ name, settings: settings.default({}) }),
]);

const driverSchema = z.enum(["sim", "local", "docker", "kubernetes"]);

/** Selects the jobs that match every given field. */
const matchSchema = strictOptions({
  system: name.optional(),
  settings: settings.optional(),
  workload: name.optional(),
  faults: faultList.optional(),
  nemesis: faultList.optional(),
  driver: driverSchema.optional(),
  nodeCount: z.number().int().positive().optional(),
}).transform(withStoredFaults);
export type JobMatch = z.infer<typeof matchSchema>;

/** The options that apply to all jobs of a suite, under the keys that a job is stored with. */
const runSchema = z
  .custom<SuiteRun>(
    (it) => typeof it === "object" && it !== null,
    "expected options such as { timeLimit: 30 }",
  )
  .transform(
    reporting((given) => {
      const {
        availability,
        concurrency,
        faultInterval,
        keyCount,
        rate,
        testCount,
        thresholds,
        timeLimit,
        ...others
      } = parseOptions(SUITE_OPTIONS, { ...given });
      const changed = Object.entries(others).filter(
        ([name, value]) => !isDeepStrictEqual(value, Reflect.get(SUITE_OPTIONS, name).default),
      );
      return {
        timeLimit,
        nemesisInterval: faultInterval,
        rate,
        concurrency,
        keyCount,
        ...(availability !== undefined && { availability }),
        thresholds,
        testCount,
        ...(changed.length > 0 && { options: Object.fromEntries(changed) }),
      };
    }),
  );

interface SuiteRun
  extends Omit<InputOf<typeof SUITE_OPTIONS>, "concurrency">,
    Omit<OldOptions<never>, "nemesis"> {
  readonly concurrency?: number | string | undefined;
}

/** A canary is a planted bug that must be found. Otherwise the suite run is inconclusive. */
const canarySchema = strictOptions({
  system: name,
  bug: name,
  /** `settings` and `workload` default to those that the system lists for the bug. */
  settings: settings.optional(),
  workload: name.optional(),
  faults: faultList.optional(),
  nemesis: faultList.optional(),
  driver: driverSchema.default("sim"),
  nodeCount: z.number().int().positive().default(5),
  timeLimit: secondsSchema.optional(),
  testCount: z.number().int().positive().default(20),
}).transform(withStoredFaults);

/** The suite sets these options itself. */
const {
  budget: _budget,
  config: _config,
  keepGoing: _keepGoing,
  on: _on,
  out: _out,
  seed: _seed,
  settings: _settings,
  ...OF_HUNTS
} = HUNT_OPTIONS;

/** A hunt on real nodes or on simulated binaries, which continues from the previous suite run. */
const huntSchema = strictOptions({
  /** The systems of a list take turns, one in each suite run. */
  system: z.union([systemSchema.transform((it) => [it]), z.array(systemSchema).min(1)]),
  driver: driverSchema,
  /** Seconds to search. */
  budget: secondsSchema,
  /** Other options of `hunt`. */
  options: z
    .custom<InputOf<typeof OF_HUNTS>>(
      (it) => typeof it === "object" && it !== null,
      "expected options such as { nodeCount: 3 }",
    )
    .transform(
      reporting((given) => {
        const parsed = Object.entries(parseOptions(OF_HUNTS, { ...given }));
        return Object.fromEntries(parsed.filter(([name]) => name in given));
      }),
    )
    .prefault({}),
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

const suiteSchema = strictOptions({
  /** The time budget, in wall-clock seconds. */
  budget: secondsSchema,
  /** Number of jobs to run in parallel on one machine. */
  jobs: z.number().int().positive().max(MOST.jobs).optional(),
  axes: strictOptions({
    system: z.array(systemSchema).min(1),
    workload: z.array(name).min(1),
    faults: z.array(faultList).min(1).optional(),
    nemesis: z.array(faultList).min(1).optional(),
    driver: z.array(driverSchema).min(1),
    nodeCount: z.array(z.number().int().positive()).min(1).default([5]),
  })
    .transform(withStoredFaults)
    .refine(({ nemesis }) => nemesis !== undefined, {
      path: ["faults"],
      error: 'expected a list such as ["kill", "partition,pause"]',
    })
    .default({ system: [], workload: [], nemesis: [], driver: [], nodeCount: [] }),
  hunts: z.array(huntSchema).default([]),
  /** Adds these built-in systems' configurations as jobs, on each driver. Known anomalies become canaries. */
  configurationsOf: z.array(name).default([]),
  exclude: z.array(matchSchema).default([]),
  weights: z
    .array(strictOptions({ match: matchSchema, weight: z.number().positive() }))
    .default([]),
  expectations: z.array(expectationSchema).default([]),
  canaries: z.array(canarySchema).default([]),
  run: runSchema.prefault({}),
  /** `--context` and `--registry` for the jobs whose driver is `kubernetes`. */
  kubernetes: strictOptions({ context: name.optional(), registry: name.optional() }).optional(),
  /** Number of reruns after a violation, to measure how often it reproduces. */
  remeasure: z.number().int().nonnegative().default(3),
  quarantine: z.array(quarantineSchema).default([]),
}).refine(
  (it) => it.axes.driver.length > 0 || (it.hunts.length > 0 && it.configurationsOf.length === 0),
  {
    path: ["axes"],
    error: "expected { system, workload, faults, driver }; only hunts need no axes",
  },
);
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
  const parsed = configSchema.safeParse(document, IN_PLAIN_ENGLISH);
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
    hint: "See docs/ci.md for a complete example, and docs/test-your-own-service.md for defining your own system.",
  });
}

/** A transform that reports a UsageError as an issue, so that the message has the path and the value. */
function reporting<Given, Result>(change: (given: Given) => Result) {
  return (given: Given, context: z.RefinementCtx): Result => {
    try {
      return change(given);
    } catch (thrown) {
      if (!(thrown instanceof UsageError)) throw thrown;
      context.addIssue(`${thrown.message}. ${thrown.hint}`);
      return z.NEVER;
    }
  };
}

function inFile<S extends { readonly nodes: Server }>(system: S, config: string): S {
  return { ...system, config, nodes: { ...system.nodes, folder: dirname(resolve(config)) } };
}
