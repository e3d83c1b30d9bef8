import { PAUSING_FAULT, processFault } from "../processes/process-fault.ts";

export const freeze = processFault({
  ...PAUSING_FAULT,
  name: "freeze",
  summary: "Suspends nodes and all their child processes from outside, then resumes them.",
  stop: "thaw",
  leaves: "frozen",
  injectedLabel: "frozen",
  healedLabel: "thawed",
  inject: ({ nodeFaults }, node) => nodeFaults.inject(node, { kind: "freeze" }),
  heal: ({ nodeFaults }, node) => nodeFaults.heal(node, "freeze"),
});
