import { maintenanceFault } from "../../chores/chore-fault.ts";

export const defragmentation = maintenanceFault(
  "defragmentation",
  "Makes nodes rewrite their files to reclaim free space.",
);
