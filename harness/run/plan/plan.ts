import { randomInt } from "node:crypto";
import { register, WORKLOADS, type Workload, writeOnce } from "../../../workloads/registry.ts";
import { claimedModelsNamed } from "../../checkers/catalog.ts";
import type { Capabilities } from "../../cluster/cluster.ts";
import { plannedMockFaults } from "../../cluster/server/mocks.ts";
import { rolesOf } from "../../cluster/server/roles.ts";
import { requestsOf } from "../../cluster/server/server-requests.ts";
import { UsageError } from "../../core/errors.ts";
import { FAULT_NAMES } from "../../core/faults/faults.ts";
import { findNamed } from "../../core/find-named.ts";
import { MOST } from "../../core/plans/limits.ts";
import { faultableNodes, type Plan, SIMULATED_GRACE_PERIOD } from "../../core/plans/plan.ts";
import { plannedStartTime } from "../../core/plans/start-time.ts";
import { durationMs } from "../../core/plans/thresholds.ts";
import { unknownName } from "../../core/unknown-name.ts";
import {
  assertVersionApplies,
  expectedVersions,
  planVersionsOf,
  serverVersionOf,
} from "../../drivers/planning.ts";
import { packageVersion } from "../../node/compiled-entry.ts";
import { faultlineCommand, shellWord } from "../../options/command-line.ts";
import { plannedEngines } from "../../simulator/engines.ts";
import { traitsOf } from "../../system/node-traits.ts";
import type { System } from "../../system/system.ts";
import { assertRunsTemplate } from "../template/test-template.ts";
import { auditOf, mayHave } from "./audit-of.ts";
import { faultTimingOf } from "./fault-timing.ts";
import { faultsOf } from "./faults-of.ts";
import { loadOf } from "./load-of.ts";
import { layoutOf } from "./node-names.ts";
import { type RunFlags, runArguments } from "./run-request.ts";

/** Capabilities that allow every fault, for validating flags before a driver is open. */
export const ALL_CAPABILITIES = Object.fromEntries(
  FAULT_NAMES.map((fault) => [fault, null]),
) as Capabilities;

const MIN_CALL_TIMEOUT_MS = 1_000;
/** Attempts per request: a client without a response tries the next node, which also exposes double execution. */
const REQUEST_COPIES = 4;

/** The seed of the first run: the given one, or a random one. */
export function firstSeed({ seed }: Partial<RunFlags> = {}): number {
  return seed ?? randomInt(2 ** 31);
}

/**
 * Turns flags into a plan: resolves names, fills in defaults, and drops unavailable faults from `all`.
 * @throws UsageError for an unknown name, or if a fault that was requested by name is unavailable.
 */
export function planOf(
  flags: RunFlags,
  seed: number,
  startedAt: Date,
  capabilities: Capabilities,
  system: System,
  ownWorkload: Workload | null = null,
): Plan {
  const { settings } = flags;
  system.checkSettings(settings, serverVersionOf(system, settings, flags.on));
  const simulated = flags.on === "sim" ? plannedEngines(system, settings) : {};
  const versions = versionsOf(system, flags, simulated);
  const { nodes, roles } = layoutOf(flags, system, settings);
  const faults = faultsOf(flags, system, {
    capabilities,
    nodes: faultableNodes({ nodes, ...(roles && { roles }) }),
    settings,
    ...(roles && { roles }),
  });
  const chosen = ownWorkload ? understood(ownWorkload, system) : workloadOf(flags, system);
  if (chosen.template) assertRunsTemplate(system, chosen, flags.on);
  const workload = chosen.name;
  const knownFailures = [...new Set([...(system.knownFailures ?? []), ...flags.knownFailures])];
  const start = startTimeOf(flags, system, startedAt);
  return {
    schema: 1,
    system: system.name,
    binary: traitsOf(system).binary,
    ...(system.config === undefined ? {} : { service: { config: system.config } }),
    bugs: checkedBugs(flags.bugs, system),
    settings,
    ...versions,
    ...simulated,
    ...start,
    ...(flags.on === "sim" && traitsOf(system).isOpaque && SIMULATED_GRACE_PERIOD),
    strictRecovery: true,
    workload,
    ...(system.ownWorkloads?.some(({ name }) => name === workload) && { hasOwnWorkload: true }),
    keyCount: flags.keyCount,
    valueCount: flags.valueCount ?? null,
    ...loadOf(flags, system, chosen),
    ...(flags.availability === undefined ? {} : { availability: flags.availability }),
    ...thresholdsOf(flags),
    ...(!flags.invariants && { ignoresInvariants: true }),
    ...logPatternsOf(flags, system),
    ...(knownFailures.length > 0 && { knownFailures }),
    ...(flags.topology === undefined ? {} : { topology: flags.topology }),
    ...modelsToStore(flags, system, settings, workload, versions.serverVersion),
    rate: flags.rate,
    concurrency: concurrencyOf(flags, traitsOf(system).clientNodes(nodes).length),
    callTimeoutMs: callTimeoutMsOf(flags, system, workload),
    ...initTimeoutOf(flags, system),
    driver: driverOf(flags, system),
    nodes,
    ...(roles && { roles }),
    ...plannedMockFaults(traitsOf(system).server),
    ...linkConditionsOf(flags),
    ...faults,
    nemesisIntervalMs: Math.round(flags.faultInterval * 1_000),
    ...faultTimingOf(flags, system, {
      ...faults,
      nodes,
      driver: driverOf(flags, system),
      ...(roles && { roles }),
    }),
    readers: true,
    ...(system.deduplicatesRequests ? { requestCopies: REQUEST_COPIES } : {}),
    partitionPorts: flags.partitionPort,
    schedule: null,
    noiseSeed: seed,
    livenessMs: 0,
    ...auditOf(flags, system, chosen, capabilities),
    checkerTimeoutMs: Math.round(flags.checkerTimeout * 1_000),
    ...(flags.allowUndecided && { allowUndecided: true }),
    seed,
    startedAt: startedAt.toISOString(),
    reproduce: faultlineCommand(runArguments({ ...flags, ...start }, seed, system)),
    versions: { faultline: packageVersion(), node: process.version },
  };
}

/** @throws UsageError if `--set version` would have no effect. */
function versionsOf(
  system: System,
  { on, settings }: RunFlags,
  { engines }: Pick<Plan, "engines">,
) {
  assertVersionApplies(system, settings, on, engines);
  return planVersionsOf(system, expectedVersions(system, settings, on, engines));
}

function startTimeOf(
  { on, startTime }: RunFlags,
  system: System,
  now: Date,
): Pick<Plan, "startTime"> {
  if (on === "sim") return plannedStartTime(startTime ?? system.startTime, now);
  if (startTime === undefined) return {};
  throw new UsageError(
    `--start-time does not apply to --on ${on}, whose nodes have the real date`,
    {
      hint: "Remove the flag, or pass --on sim.",
    },
  );
}

function logPatternsOf(flags: RunFlags, system: System): Pick<Plan, "failOnLog" | "ignoreLog"> {
  const failOnLog = [...(system.failOnLog ?? []), ...flags.failOnLog];
  const ignoreLog = [...(system.ignoreLog ?? []), ...flags.ignoreLog];
  return { ...(failOnLog.length > 0 && { failOnLog }), ...(ignoreLog.length > 0 && { ignoreLog }) };
}

/** For an existing cluster, the driver depends on where the nodes run, not on `--on`. */
function driverOf({ on }: RunFlags, system: System): Plan["driver"] {
  const existing = traitsOf(system).server?.existing;
  if (!existing) return on;
  if ("kubernetes" in existing) return "kubernetes";
  return "project" in existing ? "docker" : "local";
}

/** Maelstrom's client timeout for all workloads except lin-kv. */
const MAELSTROM_CALL_TIMEOUT_MS = 5_000;

function callTimeoutMsOf({ latency }: RunFlags, system: System, workload: string): number {
  const usualMs = Math.max(system.callTimeoutMs ?? MIN_CALL_TIMEOUT_MS, Math.round(10 * latency));
  const usesMaelstromTimeout = traitsOf(system).binary !== null && workload !== register.name;
  return usesMaelstromTimeout ? Math.max(MAELSTROM_CALL_TIMEOUT_MS, usualMs) : usualMs;
}

function initTimeoutOf({ initTimeout }: RunFlags, system: System): Pick<Plan, "initTimeoutMs"> {
  if (initTimeout === undefined) return {};
  if (traitsOf(system).binary) return { initTimeoutMs: Math.round(initTimeout * 1_000) };
  throw new UsageError(
    `--init-timeout ${initTimeout} does not apply to ${system.name}, which has its own startup timeout`,
    {
      hint: "Remove the flag. It applies only to --bin programs.",
    },
  );
}

/** The models to store in the plan: the user's, or those of a configured system, which `check` does not load. */
function modelsToStore(
  { consistencyModels }: RunFlags,
  { claimOf, config }: System,
  settings: Plan["settings"],
  workload: string,
  serverVersion: string | undefined,
): Pick<Plan, "consistencyModels"> {
  if (consistencyModels !== undefined)
    return { consistencyModels: claimedModelsNamed(consistencyModels) };
  const { models } = claimOf(settings, workload, serverVersion);
  return config === undefined || models === null ? {} : { consistencyModels: models };
}

/** @throws UsageError if the server's client lacks a method for one of the workload's requests. */
function understood(workload: Workload, system: System): Workload {
  const { server } = traitsOf(system);
  if (server === null) return workload;
  const { effects } = workload;
  const isAtMock = effects !== undefined && server.roles?.[effects.source]?.mock !== undefined;
  if (isAtMock && effects.idOf === undefined)
    throw new UsageError(
      `The workload ${workload.name} needs idOf, because ${effects.source} is a mock`,
      {
        hint: "Read the task's id from a call, as in idOf: (request) => request.json.order.",
      },
    );
  const needed = [...workload.requests, ...(effects && !isAtMock ? [effects.source] : [])];
  const clients = rolesOf(server).flatMap(({ client }) => client ?? []);
  for (const client of clients.length > 0 ? clients : [undefined])
    if (!(client && "open" in client))
      assertKnown({ ...workload, requests: needed }, system.name, requestsOf(client));
  return workload;
}

function assertKnown(workload: Workload, name: string, known: readonly string[]): void {
  const missing = workload.requests.filter((request) => !known.includes(request));
  if (missing.length === 0) return;
  throw new UsageError(
    `The client of ${name} lacks methods that the workload ${workload.name} needs: ${missing.join(", ")}`,
    {
      hint: `Add them, or choose another workload. The client has: ${known.join(", ") || "none"}.`,
    },
  );
}

function workloadOf(flags: RunFlags, tested: System): Workload {
  const canWrite = traitsOf(tested).server === null || mayHave(tested, "write");
  const forAudit = canWrite ? writeOnce.name : "set";
  const given = flags.workload ?? (flags.audit ? forAudit : undefined);
  const {
    bugs,
    configurations = [],
    name: system,
    ownWorkloads = [],
    workloads,
    workloadsFor,
  } = tested;
  const supported = traitsOf(tested).server ? workloads : null;
  const suitable = workloadsFor?.(flags.settings) ?? supported;
  if (given === undefined && suitable?.length === 0)
    throw new UsageError(`No built-in workload matches the client of ${system}`, {
      hint: "Write your own workload with defineWorkload, and list it in the system's workloads.",
    });
  const name = given ?? suitable?.[0] ?? workloads?.[0] ?? "lin-kv";
  const found = findNamed("workload", name, [...ownWorkloads, ...WORKLOADS]);
  const workload = (ownWorkloads.includes(found) ? understood(found, tested) : found).name;
  // A client opts in to the audit with its method alone, so the system need not list this workload.
  if (found === writeOnce && canWrite) return found;
  if (suitable === null || suitable.includes(workload)) return found;
  const example = [...configurations, ...bugs].find((it) => it.workload === workload)?.settings;
  const set = Object.entries(example ?? {}).map((pair) => pair.join("="));
  throw new UsageError(
    `${supported ? "" : "With these settings, "}${system} supports the workload ${suitable.join(" or ")}, not ${workload}`,
    {
      hint:
        set.length === 0
          ? `Pass -w ${suitable[0] ? shellWord(suitable[0]) : "with a supported workload"}, or choose another system (see: faultline list systems).`
          : `To run ${workload}, use settings such as --set ${shellWord(set.join())}.`,
    },
  );
}

function checkedBugs(names: readonly string[], system: System): readonly string[] {
  const known = system.bugs.map((bug) => bug.name);
  for (const name of names) if (!known.includes(name)) throw unknownName("bug", name, known);
  return names;
}

function linkConditionsOf(
  flags: RunFlags,
): Pick<Plan, "duplicatePpm" | "latency" | "lossPpm" | "reorderPpm"> {
  return {
    latency: { kind: flags.latency === 0 ? "none" : flags.latencyDist, meanMs: flags.latency },
    lossPpm: ppmOf(flags.loss),
    duplicatePpm: ppmOf(flags.duplicate),
    reorderPpm: ppmOf(flags.reorder),
  };
}

function ppmOf(percent: number): number {
  return Math.round(percent * 10_000);
}

function thresholdsOf({ thresholds }: RunFlags): Pick<Plan, "thresholds"> {
  const limits = Object.entries(thresholds).map(([name, text]) => [name, durationMs(text)]);
  return limits.length === 0 ? {} : { thresholds: Object.fromEntries(limits) };
}

export function concurrencyOf({ concurrency }: RunFlags, nodeCount: number): number {
  const given = Number.parseInt(concurrency, 10);
  const count = concurrency.endsWith("n") ? given * nodeCount : given;
  if (count <= MOST.clients) return count;
  throw new UsageError(`--concurrency ${concurrency}: ${count} clients are too many`, {
    hint: `The maximum is ${MOST.clients}. To add load, raise --rate instead.`,
  });
}
