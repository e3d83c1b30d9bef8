import type { Capabilities } from "../../cluster/cluster.ts";
import { INSTALLED, rolesOf } from "../../cluster/server/roles.ts";
import { UsageError } from "../../core/errors.ts";
import { isStandardOperation, maintenanceNames } from "../../core/faults/administration.ts";
import { isClientFault } from "../../core/faults/fault-types.ts";
import {
  ADMINISTRATIVE_FAULTS,
  FAULT_NAMES,
  type FaultName,
  serverDiskFaults,
} from "../../core/faults/faults.ts";
import type { NodeId } from "../../core/ids.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { shellWord } from "../../core/text/shell-word.ts";
import { checkAim } from "../../nemesis/aim/aim.ts";
import { isAimed, parseFaultList, storedFaultList } from "../../nemesis/aim/fault-list.ts";
import { FAULTS, hasTrait } from "../../nemesis/faults/registry.ts";
import { DEFAULT_FAULTS, parseFaults, withAdministration } from "../../nemesis/packages.ts";
import { whyNotAdministrable } from "../../nemesis/parse-faults.ts";
import { traitsOf } from "../../system/node-traits.ts";
import { isBuiltIn } from "../../system/registry.ts";
import type { System } from "../../system/system.ts";
import type { RunFlags } from "./run-request.ts";

/**
 * Determines which faults a run injects, and which faults of `all` it skips.
 * @throws UsageError if a fault that was requested by name is unavailable.
 */
export function faultsOf(
  flags: RunFlags,
  system: System,
  {
    capabilities,
    nodes,
    roles,
    settings,
  }: Pick<Plan, "nodes" | "roles" | "settings"> & { readonly capabilities: Capabilities },
): Pick<
  Plan,
  | "aimedFaults"
  | "faults"
  | "faultsBeyondClaim"
  | "ioSites"
  | "keepsFailedSyncs"
  | "leftOutFaults"
  | "optionalFaults"
  | "unboundedDamage"
> {
  const tolerated = toleratedFaults(flags, system, settings);
  const isByName = flags.faults !== undefined && flags.faults.trim() !== "all";
  const { administration } = traitsOf(system);
  const operations = maintenanceNames(administration, { nodes, settings });
  const able = {
    ...withAdministration(capabilities, administration, operations),
    ...(!isByName &&
      operations.every(isStandardOperation) && { maintenance: "other faults cover it" }),
    upgrade: capabilities.upgrade ?? whyNoUpgrade(system, settings),
    byzantine:
      capabilities.byzantine ?? (traitsOf(system).hasByzantineNode ? null : NO_BYZANTINE_NODE),
  };
  const parsed =
    flags.faults === undefined
      ? defaultFaults(system, tolerated, able)
      : parseFaults(flags.faults, { capabilities: able, tolerated });
  const { faults, skipped } = withoutLinks(parsed, nodes, system);
  const couldApply = (fault: FaultName): boolean =>
    tolerated.includes(fault) &&
    !(isClientFault(fault) && capabilities[fault] !== null) &&
    !isPointless(fault, system, { nodes, settings });
  const beyondClaim = faults.filter((fault) => !tolerated.includes(fault));
  if (flags.unboundedCorruption && !faults.some((fault) => hasTrait(fault, "unbounded")))
    throw nothingUnbounded();
  const aimedFaults = aimedOf(flags, faults, {
    nodes,
    ...(roles && { roles }),
    hasLeaders: system.hasLeaders,
    isOpaque: traitsOf(system).isOpaque,
    operations,
    ioSites: flags.on === "sim" || flags.ioSites,
    isSimulated: flags.on === "sim",
  });
  if (flags.ioSites && capabilities["crash-point"] !== null)
    throw new UsageError(`--io-sites is not available here: ${capabilities["crash-point"]}`, {
      hint: "Use it for a server with a data folder, with --on docker or --on sim.",
    });
  return {
    faults,
    ...((flags.ioSites ?? recordsIoSites(system, faults, aimedFaults)) && { ioSites: true }),
    ...(flags.on === "sim" &&
      faults.includes("disk-error") &&
      ![...tolerated, ...faults].includes("power-loss") && { keepsFailedSyncs: true }),
    ...(aimedFaults.length > 0 && { aimedFaults }),
    leftOutFaults: isByName ? skipped : skipped.filter(({ fault }) => couldApply(fault)),
    ...(isByName || faults.length === 0 ? {} : { optionalFaults: faults }),
    ...(beyondClaim.length > 0 ? { faultsBeyondClaim: beyondClaim } : {}),
    ...(flags.unboundedCorruption ? { unboundedDamage: true } : {}),
  };
}

/** Whether the system has no use for a fault on any machine or driver, so that it is not listed as skipped. */
function isPointless(
  fault: FaultName,
  system: System,
  { nodes, settings }: Pick<Plan, "nodes" | "settings">,
): boolean {
  const { administration, hasByzantineNode, hasLinksAlone, isOpaque } = traitsOf(system);
  // Where they are missing, `partition` and `pause` have the same effect.
  if (fault === "clog" || fault === "freeze") return true;
  if (fault === "byzantine") return !hasByzantineNode;
  if (fault === "upgrade") return settings.upgrade === undefined;
  if (fault in serverDiskFaults(null)) return !isOpaque;
  if (hasTrait(fault, "needsLinks")) return nodes.length === 1 && !hasLinksAlone;
  const operations = maintenanceNames(administration, { nodes, settings });
  if (fault === "maintenance") return operations.every(isStandardOperation);
  return (
    ADMINISTRATIVE_FAULTS.some((it) => it === fault) &&
    whyNotAdministrable(fault, administration, operations) !== null
  );
}

/** The entries of each fault that is aimed at least once. @throws UsageError if an aim does not fit the system. */
function aimedOf(
  { faults: given, unboundedCorruption }: RunFlags,
  faults: readonly FaultName[],
  system: Parameters<typeof checkAim>[2],
): NonNullable<Plan["aimedFaults"]> {
  const listed = given === undefined ? [] : parseFaultList(given);
  return FAULTS.flatMap((kind) => {
    const own = listed.filter(({ fault }) => storedFaultList(fault) === kind.name);
    if (!own.some(isAimed)) return [];
    for (const aim of own) checkAim((unboundedCorruption && kind.unbounded) || kind, aim, system);
    return faults.includes(kind.name) ? own.map((aim) => ({ ...aim, fault: kind.name })) : [];
  });
}

/** Skips network faults with one node, so that users can try a single node first with the same command. */
function withoutLinks(
  parsed: ReturnType<typeof parseFaults>,
  nodes: readonly NodeId[],
  system: System,
): ReturnType<typeof parseFaults> {
  if (nodes.length > 1 || traitsOf(system).hasLinksAlone) return parsed;
  const none = parsed.faults.filter((fault) => hasTrait(fault, "needsLinks"));
  const why = "a single node has no links to other nodes";
  return {
    faults: parsed.faults.filter((fault) => !none.includes(fault)),
    skipped: [...parsed.skipped, ...none.map((fault) => ({ fault, why }))],
  };
}

const NO_BYZANTINE_NODE = "this system has no Byzantine node implementation (try pbft-kv)";

function whyNoUpgrade(
  system: System,
  { upgrade, version = INSTALLED }: Plan["settings"],
): string | null {
  if (upgrade === version)
    return `the nodes already start with version '${version}': pass --set version=OTHER,upgrade=${shellWord(version)}`;
  if (upgrade !== undefined) return null;
  if (isBuiltIn(system) && !system.settings.some(({ name }) => name === "upgrade"))
    return "this system has only one version";
  return "no target version is set: pass --set upgrade=VERSION";
}

/** The faults that the system claims to tolerate. No system is guaranteed to survive unbounded corruption. */
function toleratedFaults(
  { unboundedCorruption }: RunFlags,
  system: System,
  settings: Plan["settings"],
): readonly FaultName[] {
  const claimed = system.claimOf(settings).tolerates;
  // It is unknown which kinds of corruption a third-party server detects.
  const isUnbounded = unboundedCorruption || traitsOf(system).isOpaque;
  return claimed.filter((fault) => {
    if (isUnbounded && hasTrait(fault, "isLasting")) return false;
    return claimed.includes(INCLUDED_FAULTS[fault] ?? fault);
  });
}

/** Faults that include another one: a crash point is a power loss, and a disk error may crash the node. */
const INCLUDED_FAULTS: Partial<Record<FaultName, FaultName>> = {
  "crash-point": "power-loss",
  "disk-error": "kill",
};

function nothingUnbounded(): UsageError {
  return new UsageError("--unbounded-corruption has no effect with the faults of this run", {
    hint: "It applies only to the faults 'corruption', 'stale-chunk' and 'byzantine'. Name one of them, for example: --faults corruption,kill",
  });
}

/** The default faults that the system tolerates. Those that the driver lacks are skipped. None for a `--bin` program. */
function defaultFaults(
  system: System,
  tolerated: readonly FaultName[],
  capabilities: Capabilities,
): ReturnType<typeof parseFaults> {
  const { binary, isOpaque } = traitsOf(system);
  const usual = isOpaque ? DEFAULT_FAULTS.filter(isForServers) : DEFAULT_FAULTS;
  const wanted = FAULT_NAMES.filter(
    (fault) => binary === null && usual.includes(fault) && tolerated.includes(fault),
  );
  return {
    faults: wanted.filter((fault) => capabilities[fault] === null),
    skipped: wanted.flatMap((fault) => {
      const why = capabilities[fault];
      return why === null ? [] : [{ fault, why }];
    }),
  };
}

/** Many servers document that power loss can lose acknowledged writes, so that fault is opt-in for servers. */
function isForServers(fault: FaultName): boolean {
  return fault !== "power-loss";
}

/** Recording disables setuid programs. Nodes that may need one are recorded only if a crash point depends on it. */
function recordsIoSites(
  system: System,
  faults: Plan["faults"],
  aims: NonNullable<Plan["aimedFaults"]>,
): boolean {
  const { server } = traitsOf(system);
  // The summary of a power loss says if a node never synced.
  if (server === null || !faults.some((it) => it === "crash-point" || it === "power-loss"))
    return false;
  const mayNeedSetuid =
    !isBuiltIn(system) &&
    rolesOf(server).some(
      ({ image, packages }) => image !== undefined || packages?.includes("sudo"),
    );
  const isNeeded = aims.some(
    ({ fault, options = {} }) =>
      fault === "crash-point" && (options.file ?? options.stall ?? options.during ?? options.again),
  );
  return isNeeded || !mayNeedSetuid;
}
