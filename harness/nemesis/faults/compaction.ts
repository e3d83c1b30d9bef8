import { maintenanceFault } from "../maintenance/maintenance-fault.ts";

export const compaction = maintenanceFault(
  "compaction",
  "Makes nodes discard their old revisions or log entries.",
);
