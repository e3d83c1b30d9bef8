import type { Fault } from "../../fault.ts";
import { START_UPGRADE, STOP_UPGRADE, UpgradeNemesis } from "./upgrade-nemesis.ts";

export const upgrade: Fault = {
  name: "upgrade",
  summary: "Stops nodes gracefully one at a time and restarts each with another version.",
  targets: ["next"],
  firstTargets: [],
  start: START_UPGRADE,
  stop: STOP_UPGRADE,
  isAdminOperation: true,
  create: (context) => new UpgradeNemesis(context),
};
