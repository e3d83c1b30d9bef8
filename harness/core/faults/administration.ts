import type { NodeId } from "../ids.ts";
import type { JsonObject } from "../values/json.ts";

/** Maintenance operations that an administrator runs on a node. */
export const MAINTENANCE_OPERATIONS = ["compaction", "defragmentation"] as const;
export type MaintenanceOperation = (typeof MAINTENANCE_OPERATIONS)[number];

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
  /** Adds and removes nodes in one change. The node responds when the change is complete, or with an error. */
  changeRequest(change: {
    readonly add: readonly NodeId[];
    readonly remove: readonly NodeId[];
  }): AdministrationRequest;
  /** Requests a leadership transfer to `to`. Absent if the system has no leader. */
  readonly transferRequest?: (to: NodeId) => AdministrationRequest;
  /** The request for each maintenance operation that the system supports. */
  readonly maintenance?: Readonly<Partial<Record<MaintenanceOperation, AdministrationRequest>>>;
}
