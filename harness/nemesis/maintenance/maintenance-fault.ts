import type { MaintenanceOperation } from "../../core/faults/administration.ts";
import { administeredFor } from "../admin-requests.ts";
import type { Fault } from "../fault.ts";
import { NODE_SHRINKING } from "../shrinking.ts";
import { MAINTENANCE_TARGETS, MaintenanceNemesis, stopOf } from "./maintenance-nemesis.ts";

/** Defines an admin operation that makes nodes run a maintenance operation, such as compaction. */
export function maintenanceFault(name: MaintenanceOperation, summary: string): Fault {
  return {
    name,
    summary,
    targets: MAINTENANCE_TARGETS,
    otherTargets: ["leaders"],
    firstTargets: [],
    start: name,
    stop: stopOf(name),
    isAdminOperation: true,
    shrinking: NODE_SHRINKING,
    create: ({ administered, cluster, seed }) =>
      new MaintenanceNemesis(name, cluster, seed, administeredFor(name, administered)),
  };
}
