import { choreFault } from "../../chores/chore-fault.ts";

export const defragmentation = choreFault(
  "defragmentation",
  "Makes nodes rewrite their files to reclaim free space.",
);
