import type { NodeId } from "../ids.ts";
import type { JsonObject } from "../values/json.ts";

/** The maintenance operations that are also faults of their own. */
export const STANDARD_OPERATIONS = ["compaction", "defragmentation"] as const;
export type MaintenanceFault = "maintenance" | (typeof STANDARD_OPERATIONS)[number];

export function isStandardOperation(name: string): name is (typeof STANDARD_OPERATIONS)[number] {
  return STANDARD_OPERATIONS.some((it) => it === name);
}

/** A maintenance operation that a cluster offers. */
export interface OfferedOperation {
  readonly name: string;
  /** The nodes that can run it. */
  readonly nodes: readonly NodeId[];
  /** Default: the fault's target decides. */
  readonly on?: "leader" | "one" | undefined;
  readonly request: AdministrationRequest;
}

/** An admin request in the system's own protocol: a message body. */
export type AdministrationRequest = JsonObject & { readonly type: string };

/**
 * The admin operations of a system, such as membership changes. Requests can go to any node. A node that cannot execute
 * one returns an error, which may name the `leader`.
 */
export interface Administration {
  /** The nodes that are members when the cluster starts. */
  membersAtStart(
    nodes: readonly NodeId[],
    settings: Readonly<Record<string, string>>,
  ): readonly NodeId[];
  /** The members according to a node's reported state. Null if the state does not list them. */
  membersIn(view: JsonObject): readonly NodeId[] | null;
  /**
   * The member sets in each of which this node needs a majority, according to its reported state. There are several
   * during a membership change. Absent if the system does not use majorities.
   */
  quorumsIn?(view: JsonObject): readonly (readonly NodeId[])[];
  /** Adds and removes nodes in one change. The node responds when the change is complete, or with an error. Absent if members are fixed. */
  changeRequest?(change: {
    readonly add: readonly NodeId[];
    readonly remove: readonly NodeId[];
  }): AdministrationRequest;
  /** Requests a leadership transfer to `to`. Absent if the system has no leader. */
  readonly transferRequest?: (to: NodeId) => AdministrationRequest;
  /** The request for each maintenance operation that the system supports. */
  readonly maintenance?: Readonly<Partial<Record<string, AdministrationRequest>>>;
  /** In place of `maintenance`, if the operations depend on the node or on the settings. */
  operationsOn?(
    nodes: readonly NodeId[],
    settings: Readonly<Record<string, string>>,
  ): readonly OfferedOperation[];
}

/** The parts of a plan that decide which operations there are. */
interface Deployment {
  readonly nodes: readonly NodeId[];
  readonly settings: Readonly<Record<string, string>>;
  readonly optionalFaults?: readonly string[];
  readonly aimedFaults?: readonly {
    readonly fault: string;
    readonly options?: Readonly<Record<string, string>>;
  }[];
}

export function offeredOperations(
  administration: Administration | undefined,
  { nodes, settings }: Deployment,
): readonly OfferedOperation[] {
  if (administration?.operationsOn) return administration.operationsOn(nodes, settings);
  const requests = Object.entries(administration?.maintenance ?? {});
  return requests.flatMap(([name, request]) => (request ? { name, nodes, request } : []));
}

/** The operations of the `maintenance` fault. Under `--faults all`, the standard ones run as their own faults. */
export function maintenanceNames(
  administration: Administration | undefined,
  plan: Deployment,
): readonly string[] {
  const names = offeredOperations(administration, plan).map(({ name }) => name);
  const requested = requestedOperations(plan);
  if (requested.length > 0 && requested.every(Boolean))
    return names.filter((it) => requested.includes(it));
  return names.filter((it) => !(plan.optionalFaults?.length && isStandardOperation(it)));
}

/** The operation of each aimed `maintenance` entry in the list of faults. Undefined if the entry names none. */
export function requestedOperations({
  aimedFaults = [],
}: Deployment): readonly (string | undefined)[] {
  return aimedFaults.filter((it) => it.fault === "maintenance").map((it) => it.options?.operation);
}
