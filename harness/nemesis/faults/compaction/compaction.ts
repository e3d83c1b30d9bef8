import { choreFault } from "../../chores/chore-fault.ts";

export const compaction = choreFault(
  "compaction",
  "Makes nodes discard their old revisions or log entries.",
);
