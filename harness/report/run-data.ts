import type { History } from "../core/history/history.ts";
import type { Trace } from "../core/history/trace.ts";
import type { Plan } from "../core/plans/plan.ts";
import type { VerdictDocument } from "../core/verdicts/verdict-document.ts";

/** The input of a report: the parsed and validated files of a run folder. */
export interface RunData {
  /** Null if only a history is available. */
  readonly plan: Plan | null;
  readonly verdict: VerdictDocument;
  readonly history: History;
  readonly nodeLogs: readonly NodeLog[];
  /** The lines that servers logged during the run, in order. Frequent lines are thinned out. Default: none. */
  readonly logLines?: readonly TimedLogLine[];
  /** Events inside the cluster. Null unless the simulator recorded a trace. */
  readonly trace: Trace | null;
  /** Messages captured between real nodes. Null or undefined if none were captured. */
  readonly messages?: Trace | null;
  /** The state of a run that has not been checked. Undefined for a checked run. */
  readonly unchecked?: UncheckedState;
  /** Detection rates of planted bugs in earlier runs with the same faults and driver, if available. */
  readonly plantedBugs?: readonly PlantedBug[];
  /** Details of the system under test. Undefined while a run is in progress. */
  readonly system?: SystemFacts;
  /**
   * How `faultline replay` can repeat the run: in the simulator, only on the run's own driver, or not at all, because a
   * test defines part of it. Default: in the simulator, unless the plan names a program.
   */
  readonly replay?: "simulated" | "same-driver" | "impossible";
  /** The run folder as the user would type it. Default: commands assume that they run inside the folder. */
  readonly runFolder?: string;
}

export interface SystemFacts {
  /** The settings of the run, and the defaults of the others. */
  readonly settings: Readonly<Record<string, string>>;
  /** Null if the system claims nothing. */
  readonly claim: {
    readonly models: readonly string[];
    readonly assumptions: string;
    /** Links to the vendor's documentation. */
    readonly sources: readonly string[];
  } | null;
  /** The command line of each server node. Null if the node ran its image's own command. */
  readonly commands: readonly {
    readonly node: string;
    readonly command: readonly string[] | null;
    readonly image?: string;
  }[];
  /** The copy of the user's definition, relative to the run folder. */
  readonly definitionFile: string | null;
}

/** `running`: the run is in progress. `stopped`: the run ended without being checked. */
export type UncheckedState = "running" | "stopped";

export interface TimedLogLine {
  /** When the line appeared, in nanoseconds since the start of the run. */
  readonly time: number;
  readonly node: string;
  readonly text: string;
}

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
