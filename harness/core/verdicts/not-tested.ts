/**
 * Why something was not tested.
 * - `no-faults`: the run had no faults.
 * - `fault-unavailable`: the machine, the driver or the system does not support the fault.
 * - `fault-not-injected`: the fault was never verified to be active.
 * - `trigger-not-fired`: the event that a fault waited for did not happen.
 * - `injection-failed`: some injections of the fault had no effect, and others did.
 * - `fault-incomplete`: the driver could not apply the fault to some nodes or to some of their traffic, or a
 *   maintenance operation never succeeded.
 * - `no-traffic-dropped`: partitions dropped none of the system's own traffic.
 * - `no-operations`: clients did not use the system during the fault.
 * - `few-successes`: the system served almost no requests.
 * - `no-responses`: a node or the system did not respond, with no fault to explain it. Only in a run that may have gaps.
 * - `no-failover`: no other node took over while the leader was faulty, or the leader is unknown.
 * - `recovery`: the run ended too soon after the last heal to show recovery.
 * - `final-reads`: some final reads never succeeded.
 * - `audit`: a replica was still behind, needs a repair, or was not restarted.
 * - `time-limit`: the run stopped early because memory ran short.
 * - `operation`: the system does not support an operation type of the workload.
 * - `logs`: the nodes' logs were empty, or were not checked completely.
 * - `assertion`: an assertion never held, a disk fault explains its failure, or its line was malformed.
 * - `simulator-limit`: the simulator cannot show some behavior of this system.
 */
export type NotTestedKind =
  | "no-faults"
  | "fault-unavailable"
  | "fault-not-injected"
  | "trigger-not-fired"
  | "injection-failed"
  | "fault-incomplete"
  | "no-traffic-dropped"
  | "no-operations"
  | "few-successes"
  | "no-responses"
  | "no-failover"
  | "recovery"
  | "final-reads"
  | "audit"
  | "time-limit"
  | "operation"
  | "logs"
  | "assertion"
  | "simulator-limit";

/** Something that a run did not exercise, so that its verdict says nothing about it. */
export interface NotTested {
  readonly kind: NotTestedKind;
  /** The fault type that this is about, if any. */
  readonly fault?: string;
  /** A hunt does not list this entry if one of its runs covered this subject. See `CheckerResult.covered`. */
  readonly subject?: string;
  /** One sentence. */
  readonly message: string;
  /** How to get it tested. */
  readonly hint?: string;
}
