import type { MaintenanceOperation } from "../../core/faults/administration.ts";
import { administeredFor } from "../admin-requests.ts";
import type { Fault } from "../fault.ts";
import { NODE_SHRINKING } from "../shrinking.ts";
import { MAINTENANCE_TARGETS, MaintenanceNemesis, operationsOf } from "./maintenance-nemesis.ts";

/** Defines an admin operation that makes nodes run a maintenance operation, such as compaction. */
export function maintenanceFault(name: MaintenanceOperation, summary: string): Fault {
  return {
    ...operationsOf(name),
    summary,
    targets: MAINTENANCE_TARGETS,
    otherTargets: ["leaders"],
    firstTargets: [],
    isAdminOperation: true,
    shrinking: NODE_SHRINKING,
    create: ({ administered, cluster, seed }) =>
      new MaintenanceNemesis(name, cluster, seed, administeredFor(name, administered)),
  };
}
