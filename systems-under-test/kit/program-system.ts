import { FAULT_NAMES, type FaultName } from "../../harness/core/faults/faults.ts";
import type { NodeId } from "../../harness/core/ids.ts";
import type { Random } from "../../harness/core/random.ts";
import { unknownName } from "../../harness/core/unknown-name.ts";
import type { Env, NodeProgram, ProgramOptions } from "../../harness/node/program.ts";
import type { SettingsTable } from "../../harness/system/settings.ts";
import type {
  BuiltIn,
  Claim,
  Configuration,
  PlantedBug,
  Program,
  Settings,
  System,
} from "../../harness/system/system.ts";

/** Not tolerated by default: corruption destroys a node's only state, and most systems assume honest nodes. */
const NOT_TOLERATED: readonly FaultName[] = ["corruption", "byzantine"];
export const DEFAULT_TOLERATED_FAULTS = FAULT_NAMES.filter(
  (fault) => !NOT_TOLERATED.includes(fault),
);

/** A node's configuration: its settings and the enabled planted bugs. */
export interface Setup<Values, Bug extends string> {
  readonly settings: Values;
  readonly bugs: ReadonlySet<Bug>;
}

/** A {@link Configuration} with defaults: no settings, the first workload, and no models expected to break. */
export type ConfigurationSpec = Pick<Configuration, "name" | "rationale"> & Partial<Configuration>;

/** The definition of a built-in system. {@link System} documents the fields that have no comment here. */
export interface Definition<Values, Bug extends string, Node extends NodeProgram>
  extends Pick<System, "name" | "summary" | "administration" | "hasLeaders" | "readsReplicas">,
    Pick<
      System,
      | "deduplicatesRequests"
      | "nodeCount"
      | "nodeCounts"
      | "votersOf"
      | "servesWhenWhole"
      | "optionalRequests"
    >,
    Pick<Program, "notesBlocking"> {
  /** The folder under systems-under-test/ that holds the folder of this system. */
  readonly group: "consensus" | "replication" | "transactions" | "coordination" | "messaging";
  readonly settings: SettingsTable<Values>;
  readonly bugs: readonly (PlantedBug & { readonly name: Bug })[];
  readonly start: (env: Env, setup: Setup<Values, Bug>) => Node;
  /** Starts the Byzantine variant of the node; see {@link Program.createByzantine}. */
  readonly startByzantine?: (env: Env, setup: Setup<Values, Bug>) => NodeProgram;
  readonly invariants?: () => { observe(node: NodeId, program: NoInfer<Node>): string | null };
  readonly clockDriftPpm?: (settings: Values) => number;
  /** The first is the default. */
  readonly workloads: readonly string[];
  readonly workloadsFor?: (settings: Values) => readonly string[];
  readonly neededToServe?: (voterCount: number, settings: Values) => number;
  readonly answersWanted?: (nodeCount: number, settings: Values) => number | null;
  /** `tolerates` defaults to {@link DEFAULT_TOLERATED_FAULTS}. */
  readonly claimOf: (
    settings: Values,
    workload?: string,
  ) => Omit<Claim, "tolerates"> & Partial<Claim>;
  readonly configurations?: readonly ConfigurationSpec[];
  /** The settings that hunts vary. They must not affect the system's guarantee. */
  readonly draws?: SettingSamples;
}

/** A built-in system that exposes its node type, so that tests can inspect nodes. */
export interface DefinedSystem<Node extends NodeProgram> extends BuiltIn {
  readonly nodes: Program & { readonly create: (env: Env, options: ProgramOptions) => Node };
}

/** Defines a built-in system. Its folder must be named after the system and have a `main.ts` that hosts a node. */
export function programSystem<Values, Bug extends string, Node extends NodeProgram>(
  definition: Definition<Values, Bug, Node>,
): DefinedSystem<Node> {
  const {
    claimOf,
    clockDriftPpm,
    draws,
    group,
    invariants,
    notesBlocking,
    startByzantine,
    ...others
  } = definition;
  const { answersWanted, configurations, neededToServe, settings, start, workloadsFor, ...rest } =
    others;
  const { bugs, name, workloads } = rest;
  const defaults = { settings: {}, workload: workloads[0] as string, breaks: [] };
  const setupOf = (given: ProgramOptions): Setup<Values, Bug> => ({
    settings: settings.read(given.settings),
    bugs: plantedOf(name, bugs, given.bugs),
  });
  return {
    ...rest,
    nodes: {
      kind: "program",
      create: (env, given) => start(env, setupOf(given)),
      ...(startByzantine && {
        createByzantine: (env, given) => startByzantine(env, setupOf(given)),
      }),
      entry: `systems-under-test/${group}/${name}/main.js`,
      ...(invariants && { invariants }),
      ...(notesBlocking && { notesBlocking }),
      ...(clockDriftPpm && { clockDriftPpm: (given) => clockDriftPpm(settings.read(given)) }),
    },
    settings: settings.list,
    checkSettings: settings.read,
    claimOf: (given, workload) => ({
      tolerates: DEFAULT_TOLERATED_FAULTS,
      ...claimOf(settings.read(given), workload),
    }),
    ...(configurations && { configurations: configurations.map((it) => ({ ...defaults, ...it })) }),
    ...(workloadsFor && { workloadsFor: (given) => workloadsFor(settings.read(given)) }),
    ...(neededToServe && {
      neededToServe: (count, given) => neededToServe(count, settings.read(given)),
    }),
    ...(answersWanted && {
      answersWanted: (count, given) => answersWanted(count, settings.read(given)),
    }),
    ...(draws && { drawSettings: (stream, nodeCount) => sampleSettings(draws, stream, nodeCount) }),
  };
}

function plantedOf<Bug extends string>(
  system: string,
  bugs: Definition<unknown, Bug, NodeProgram>["bugs"],
  names: ReadonlySet<string>,
): ReadonlySet<Bug> {
  const known: readonly string[] = bugs.map((bug) => bug.name);
  for (const name of names)
    if (!known.includes(name)) throw unknownName(`bug of ${system}`, name, known);
  return names as ReadonlySet<Bug>;
}

type Value = string | number;

/** For each setting, the values that hunts try, or a function that samples one. */
type SettingSamples = Readonly<
  Record<string, readonly Value[] | ((stream: Random, nodeCount: number) => Value)>
>;

/** Samples the settings for one run. Each setting keeps its default with probability 1/2. */
function sampleSettings(draws: SettingSamples, stream: Random, nodeCount: number): Settings {
  const settings: Record<string, string> = {};
  for (const [name, values] of Object.entries(draws)) {
    if (!stream.chance(1, 2)) continue;
    settings[name] = String(
      typeof values === "function" ? values(stream, nodeCount) : pick(values, stream),
    );
  }
  return settings;
}

/** A single choice consumes no randomness, so it does not shift later samples. */
function pick(values: readonly Value[], stream: Random): Value | undefined {
  return values.length === 1 ? values[0] : stream.pick(values);
}
