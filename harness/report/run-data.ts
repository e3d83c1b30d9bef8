import type { History } from "../core/history.ts";
import type { Plan } from "../core/plan.ts";
import type { Trace } from "../core/trace.ts";
import type { VerdictDocument } from "../core/verdict-document.ts";

/** The input of a report: the parsed and validated files of a run folder. */
export interface RunData {
  /** Null if only a history is available. */
  readonly plan: Plan | null;
  readonly verdict: VerdictDocument;
  readonly history: History;
  readonly nodeLogs: readonly NodeLog[];
  /** Events inside the cluster. Null unless the simulator recorded a trace. */
  readonly trace: Trace | null;
  /** Messages captured between real nodes. Null or undefined if none were captured. */
  readonly messages?: Trace | null;
  /** The state of a run that has not been checked. Undefined for a checked run. */
  readonly unjudged?: UncheckedState;
  /** Detection rates of planted bugs in earlier runs with the same faults and driver, if available. */
  readonly plantedBugs?: readonly PlantedBug[];
  /** The run folder as the user would type it. Default: commands assume that they run inside the folder. */
  readonly runFolder?: string;
}

/** `running`: the run is in progress. `stopped`: the run ended without being checked. */
export type UncheckedState = "running" | "stopped";

/** The tail of a node's log. */
export interface NodeLog {
  readonly node: string;
  /** The stream or file: `stderr`. */
  readonly name: string;
  readonly tail: string;
  /** The number of bytes omitted before `tail`. */
  readonly truncatedBytes: number;
}

/** How often similar runs detect a planted bug. This indicates how much a valid verdict means. */
export interface PlantedBug {
  readonly name: string;
  readonly runs: number;
  readonly caught: number;
  /** Median time from the start of a run until clients observed the bug. Null if not measured. */
  readonly medianMs: number | null;
  /** Extra flags that those runs used, such as `-w bank --set protocol=three-phase`. Empty if none. */
  readonly setup: string;
  /** True if the rate was measured in the simulator but this run was not simulated. Default: false. */
  readonly isSimulated?: boolean;
}
