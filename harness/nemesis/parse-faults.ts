import type { Capabilities } from "../cluster/cluster.ts";
import { UsageError } from "../core/errors.ts";
import { type Administration, isStandardOperation } from "../core/faults/administration.ts";
import { displayFaultName, isClientFault, storedFaultName } from "../core/faults/fault-types.ts";
import { ADMINISTRATIVE_FAULTS, FAULT_NAMES, type FaultName } from "../core/faults/faults.ts";
import { meant, unknownName } from "../core/unknown-name.ts";
import { isAimed, parseFaultList } from "./aim/fault-list.ts";

/** The default faults of a run, limited to those that the driver supports and the system tolerates. */
export const DEFAULT_FAULTS: readonly FaultName[] = [
  "partition",
  "kill",
  "pause",
  "power-loss",
  "packet",
  "byzantine",
];

export interface FaultLimits {
  /** The driver's capabilities. Default: it supports every fault. */
  readonly capabilities?: Capabilities;
  /** The faults that the system claims to tolerate. Default: all faults. */
  readonly tolerated?: readonly FaultName[];
}

export interface ParsedFaults {
  /** In the order of `FAULT_NAMES`, without duplicates. */
  readonly faults: readonly FaultName[];
  /** The faults that `all` skipped, with reasons. */
  readonly skipped: readonly SkippedFault[];
}

export interface SkippedFault {
  readonly fault: FaultName;
  readonly why: string;
}

/**
 * Parses the value of `--faults`: a list such as `partition,kill`, `none`, or `all` (all that the limits allow). A
 * fault named explicitly is used even if the system does not claim to tolerate it.
 * @throws UsageError for an unknown fault, or one that the driver does not support.
 */
export function parseFaults(text: string, limits: FaultLimits = {}): ParsedFaults {
  const listed = parseFaultList(text);
  const names = listed.map(({ fault }) => fault);
  if (listed.some((it) => isAimed(it) && (it.fault === "all" || it.fault === "none")))
    throw new UsageError(`'${text}': all and none take no options`, {
      hint: "Aim each fault by name, for example: kill:target=db,partition:target=db",
    });
  if (names.length > 1 && names.some((name) => name === "all" || name === "none")) {
    throw new UsageError(`'${text}': all and none cannot be combined with other faults`, {
      hint: "List the faults by name, or use all or none on its own.",
    });
  }
  if (names[0] === "none") return { faults: [], skipped: [] };
  if (names[0] === "all") return allWithin(limits);
  for (const [at, { fault }] of listed.entries()) {
    const before = listed[at - 1];
    if (before?.target !== undefined && meant(fault, [...FAULT_NAMES, "leader-transfer"]) === null)
      throw new UsageError(`Unknown fault '${fault}'`, {
        hint: `If it is a second target, list the fault once for each: ${before.fault}:target=${before.target},${before.fault}:target=${fault}`,
      });
  }
  const faults = faultsNamed(names);
  for (const fault of faults) {
    const why = limits.capabilities?.[fault] ?? null;
    if (why !== null) {
      const typed = names.find((name) => storedFaultName(name) === fault);
      throw new UsageError(`The fault '${typed}' is not supported here: ${why}`, {
        hint: "Remove it, or use all, which skips unsupported faults. Run `faultline doctor` for details.",
      });
    }
  }
  return { faults, skipped: [] };
}

/** The named faults in the order of `FAULT_NAMES`, without duplicates. @throws UsageError for an unknown name. */
export function faultsNamed(names: readonly string[]): readonly FaultName[] {
  for (const name of names) {
    if (!FAULT_NAMES.some((fault) => fault === storedFaultName(name)))
      throw unknownName("fault", name, [...FAULT_NAMES.map(displayFaultName), "all", "none"]);
  }
  return FAULT_NAMES.filter((name) => names.map(storedFaultName).includes(name));
}

/** Restricts the driver's capabilities to the admin operations that the system supports, if it has any. */
export function withAdministration(
  capabilities: Capabilities,
  administration: Administration | undefined,
  operations: readonly string[] = [],
): Capabilities {
  const admin = ADMINISTRATIVE_FAULTS.map((fault) => [
    fault,
    capabilities[fault] ?? whyNotAdministrable(fault, administration, operations),
  ]);
  return { ...capabilities, ...Object.fromEntries(admin) };
}

/** Why the system does not support this admin operation, or null if it does. `operations` names its maintenance operations. */
export function whyNotAdministrable(
  fault: FaultName,
  administration: Administration | undefined,
  operations: readonly string[],
): string | null {
  if (administration === undefined) return "the system has no admin operations";
  if (fault === "hand-over" && !administration.transferRequest)
    return "the system does not support leadership transfer";
  if (fault === "membership" && !administration.changeRequest)
    return "the system does not support membership changes";
  if (fault === "maintenance" && operations.length === 0)
    return "the system has no operations in administration.maintenance with these settings";
  if (isStandardOperation(fault) && !operations.includes(fault))
    return `the system does not support ${fault}`;
  return null;
}

function allWithin({ capabilities, tolerated = FAULT_NAMES }: FaultLimits): ParsedFaults {
  const skipped = FAULT_NAMES.flatMap((fault): readonly SkippedFault[] => {
    const reason = capabilities?.[fault] ?? null;
    if (reason !== null) return [{ fault, why: reason }];
    // A proxy changes the clients' endpoints, and would break a client that does not use TCP.
    if (isClientFault(fault))
      return [{ fault, why: "it puts a proxy between clients and nodes, so name it in --faults" }];
    if (tolerated.includes(fault)) return [];
    return [{ fault, why: "the system does not claim to tolerate it" }];
  });
  const faults = FAULT_NAMES.filter((name) => skipped.every(({ fault }) => fault !== name));
  return { faults, skipped };
}
