import type { Fault } from "../../fault.ts";
import { NODE_SHRINKING } from "../../shrinking.ts";
import { UPGRADE_OPERATIONS, UpgradeNemesis } from "./upgrade-nemesis.ts";

export const upgrade: Fault = {
  ...UPGRADE_OPERATIONS,
  summary: "Stops nodes gracefully one at a time and restarts each with another version.",
  targets: ["next"],
  firstTargets: [],
  isAdminOperation: true,
  shrinking: NODE_SHRINKING,
  create: (context) => new UpgradeNemesis(context),
};
