import type { Anomalies } from "../../checker.ts";

/**
 * What judges of registers find. Patterns of causal histories are those of Bouajjani et al., "On verifying causal consistency",
 * 2017.
 */
export const REGISTER_ANOMALIES: Anomalies = {
  nonlinearizable:
    "No order of these operations, each at a moment between its call and its return, explains what they returned.",
  nonsequential:
    "No single order in which each session's operations stand as it did them explains what was read.",
  CyclicCO: "What was read makes operations come before themselves in causal order.",
  WriteCOInitRead: "A read found nothing, although a write of its key is in its causal past.",
  WriteCORead: "A read returned a value that was replaced in its own causal past.",
  WriteHBInitRead: "A session found nothing, although it must have seen a write of that key.",
  CyclicHB: "No order of the writes explains what one session read.",
  CyclicCF: "Sessions saw concurrent writes in orders that contradict each other.",
  "view-cycle": "No order of all writes explains what one session read.",
  "initial-read-after-write":
    "A session found nothing, although it had seen a write of that key, or one after it.",
  "writes-out-of-order": "A session saw a later write of another one, and missed an earlier one.",
  "write-before-its-cause": "A write was seen without what its writer had read before it.",
  "non-monotonic-read": "A session went back to a version that it had seen replaced.",
};
