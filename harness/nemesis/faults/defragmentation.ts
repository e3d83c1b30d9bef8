import { maintenanceFault } from "../maintenance/maintenance-fault.ts";

export const defragmentation = maintenanceFault(
  "defragmentation",
  "Makes nodes rewrite their files to reclaim free space.",
);
