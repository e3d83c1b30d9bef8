import type { History } from "../../../core/history/history.ts";
import type { Plan } from "../../../core/plans/plan.ts";
import type { VerdictDocument } from "../../../core/verdicts/verdict-document.ts";

/** The parts of a simulated run that the shrinker needs. */
export interface Simulated {
  readonly history: History;
  readonly verdict: Pick<VerdictDocument, "checkers">;
  /** The violation's fingerprint, or null if there is no violation. */
  readonly fingerprint: string | null;
  /** The name of the violation's group. Default: none. */
  readonly group?: string | null;
  /** A hash of all events. Equal plans give equal hashes. */
  readonly hash: string;
  readonly eventCount: number;
}

/** Runs a plan in the simulator. Rejects with a FaultlineError if the system does not accept the plan. */
export type Simulate = (plan: Plan) => Promise<Simulated>;
