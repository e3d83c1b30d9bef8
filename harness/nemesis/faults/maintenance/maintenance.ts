import { z } from "zod";
import type { MaintenanceFault } from "../../../core/faults/administration.ts";
import { unknownName } from "../../../core/unknown-name.ts";
import { administeredFor } from "../../admin-requests.ts";
import type { Fault } from "../../fault.ts";
import { NODE_SHRINKING } from "../../shrinking.ts";
import { MAINTENANCE_TARGETS, MaintenanceNemesis, operationsOf } from "./maintenance-nemesis.ts";

export const maintenance: Fault = {
  ...faultOf("maintenance", "Runs the system's maintenance operations, such as an index rebuild."),
  // Some deployments have no leader. An operation that needs one says so with `on`.
  targets: ["one", "all"],
  otherTargets: ["leader", "leaders"],
  options: z.object({ operation: z.string().optional() }),
  checkOptions({ operation = "" }, { operations }) {
    if (operations === undefined || operations.includes(operation)) return null;
    const hint = unknownName("operation", operation, operations).hint ?? "";
    return { problem: `the system has no operation '${operation}' with these settings`, hint };
  },
};

export const compaction = faultOf(
  "compaction",
  "Makes nodes discard their old revisions or log entries.",
);

export const defragmentation = faultOf(
  "defragmentation",
  "Makes nodes rewrite their files to reclaim free space.",
);

function faultOf(name: MaintenanceFault, summary: string): Fault {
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
