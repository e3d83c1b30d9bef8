import type { Anomalies } from "../../../core/verdicts/checker.ts";

/** Register anomalies. The causal patterns are from Bouajjani et al., "On verifying causal consistency", 2017. */
export const REGISTER_ANOMALIES: Anomalies = {
  nonlinearizable:
    "No order of these operations, each taking effect between its invocation and its completion, explains their results.",
  nonsequential: "No total order that preserves each session's program order explains the reads.",
  "unexplained-presence":
    "A refused create or cas, or a delete, found a value that it cannot have seen, whichever write it was.",
  "unexplained-absence":
    "A key was missing, which neither its initial state nor any of its deletes can explain.",
  CyclicCO: "Program order and reads-from form a cycle in causal order.",
  WriteCOInitRead:
    "A read returned the initial value, although a write to its key is in its causal past.",
  WriteCORead: "A read returned a value that was overwritten in its causal past.",
  WriteHBInitRead:
    "A session read the initial value, although it must have seen a write to that key.",
  CyclicHB: "No order of the writes explains what one session read.",
  CyclicCF: "Sessions saw concurrent writes in orders that contradict each other.",
  "view-cycle": "No order of all writes explains what one session read.",
  "initial-read-after-write":
    "A session read the initial value after it had seen a write to that key, or a later write.",
  "writes-out-of-order":
    "A session saw another session's later write, but missed its earlier write.",
  "write-before-its-cause":
    "A session saw a write, but missed a value that the writer had read before writing.",
  "non-monotonic-read": "A session read an older version after it had read a newer one.",
};
