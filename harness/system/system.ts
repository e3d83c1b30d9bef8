import type { Workload } from "../../workloads/registry.ts";
import type { Server } from "../cluster/server/server.ts";
import type { Administration } from "../core/faults/administration.ts";
import type { FaultName } from "../core/faults/faults.ts";
import type { NodeId } from "../core/ids.ts";
import type { LoadShape } from "../core/plans/load.ts";
import type { Overload } from "../core/plans/overload.ts";
import type { Plan } from "../core/plans/plan.ts";
import type { Random } from "../core/random.ts";
import type { ClaimedModel } from "../core/verdicts/consistency.ts";
import type { NodeProgram, ProgramFactory } from "../node/program.ts";

/** A run's settings (`--set key=value`), as unparsed text. */
export type Settings = Readonly<Record<string, string>>;

/** A deliberate bug, off by default, that tests Faultline itself: a bug that no run finds is a gap in the harness. */
export interface PlantedBug {
  readonly name: string;
  /** What the bug does, in one sentence. */
  readonly summary: string;
  /** The settings that expose the bug. Hunts use them unless the user gives settings. Default: any settings. */
  readonly settings?: Settings;
  /** The workload that exposes the bug. Default: the system's first workload. */
  readonly workload?: string;
  /** Other workloads that expose the bug, each with the settings that replace `settings`. Default: none. */
  readonly otherWorkloads?: Readonly<Record<string, Settings>>;
  /** The anomaly that the checker reports from the history alone, without invariants. Default: unspecified. */
  readonly seenAs?: string;
  /**
   * A hunt seed that finds the bug, and the anomaly or invariant that it reports. The contract test
   * (`contract.seeds.test.ts`) tries this seed first. Default: one of the first seeds finds the bug.
   */
  readonly found?: { readonly seed: number; readonly as: string };
  /**
   * The faults that expose the bug, which can be aimed as in `kill:target=db`. A hunt for the bug with all faults enabled
   * uses only these. Default: any fault.
   */
  readonly faults?: readonly (FaultName | `${FaultName}:${string}`)[];
  /** The targets of those faults. Default for each fault: all of its targets. */
  readonly faultTargets?: Readonly<Partial<Record<FaultName, readonly string[]>>>;
  /**
   * Set if the bug shows only after the cluster has recovered. Hunts for it then heal all faults instead of requiring a
   * majority to make progress. Default: as for the system's other bugs.
   */
  readonly showsInTheEnd?: true;
  /** The longest run needed to expose the bug. Short runs have fewer faults to shrink. Default: no limit. */
  readonly runTimeMs?: number;
  /** The network latency that exposes the bug. Default: any latency. */
  readonly latency?: Plan["latency"];
}

/** A configurable property of a system: `--set name=value`. */
export interface Setting {
  readonly name: string;
  /** What the setting controls and which values it accepts, in one sentence. */
  readonly summary: string;
  /** The default value. */
  readonly initial: string;
  /** Values that make rare work frequent and keep the claim. Hunts on real nodes try them. Default: none. */
  readonly stress?: readonly string[] | undefined;
  /** Replaces `stress` in a hunt of simulated binaries. */
  readonly simulatedStress?: readonly string[] | undefined;
}

/** A system's guarantee in one configuration. Runs are checked against it. Stronger models are only reported. */
export interface Claim {
  /** The guaranteed consistency models. Implied models need not be listed. Null: unspecified. */
  readonly models: readonly ClaimedModel[] | null;
  /** The assumptions behind the guarantee, as text for users. */
  readonly assumptions: string;
  /** The faults under which the guarantee holds. */
  readonly tolerates: readonly FaultName[];
  /** The largest wall clock error under which the guarantee holds. The clock fault stays within it. Default: any. */
  readonly maxClockErrorMs?: number;
  /** Links to the documentation that gives the guarantee. A run prints them. */
  readonly sources?: readonly string[] | undefined;
}

/** One way to run a system, with the results that theory predicts. Hunts compare many seeds with that prediction. */
export interface Configuration {
  readonly name: string;
  readonly settings: Settings;
  readonly workload: string;
  /** The models that at least one run must violate. No run may violate the guaranteed models. */
  readonly breaks: readonly ClaimedModel[];
  /**
   * An anomaly that is known to occur despite the guarantee, which makes most runs invalid. Default: none, the
   * guarantee holds.
   */
  readonly shows?: string;
  /**
   * The faults to inject even if they are not tolerated, so no guarantee applies. They can have options, as in
   * `kill:target=all`. Default: all tolerated faults.
   */
  readonly faults?: readonly (FaultName | `${FaultName}:${string}`)[];
  /** The seconds that a real (not simulated) run needs to show the predicted result. Default: the usual limit. */
  readonly timeLimit?: number;
  /** The server versions to which the prediction applies, such as those before a fix. Default: all versions. */
  readonly versions?: { readonly from?: string; readonly before?: string };
  /** The reason for the prediction, in one sentence, with its source. */
  readonly rationale: string;
}

/** Properties of the nodes' internal state that must hold across all nodes of a run. */
export interface Invariants {
  /**
   * Call this after every event of every node. A new program object for the same node is a new incarnation.
   * @returns a description of the first violation, or null. It starts with the invariant's name, as in
   * `one-leader-a-term: n1 and n3 both lead term 4`.
   */
  observe(node: NodeId, program: NodeProgram): string | null;
}

/** A built-in node program: a class of event handlers that runs on every driver. */
export interface Program {
  readonly kind: "program";
  readonly create: ProgramFactory;
  /** The module that runs the program on the stdio host, relative to the root of the compiled output. */
  readonly entry: string;
  /** Creates a Byzantine node, which reports its number of misbehaviors as `lies`. Default: there is none. */
  readonly createByzantine?: ProgramFactory;
  /** The invariants that the simulator checks after every event. */
  readonly invariants?: () => Invariants;
  /** Whether nodes note `blocked` and `unblocked` events (`harness/core/verdicts/blocking.ts`). Default: they never block. */
  readonly notesBlocking?: boolean;
  /** The tolerated drift of monotonic clocks, in microseconds per second. Default: no drift is tolerated. */
  readonly clockDriftPpm?: (settings: Settings) => number;
}

/** A program that speaks Maelstrom's protocol on stdin and stdout. */
export interface Binary {
  readonly kind: "binary";
  readonly path: string;
  readonly args: readonly string[];
}

/** The nodes' implementation is unavailable. Only the record of a run exists. */
interface Absent {
  readonly kind: "absent";
}

/** A system under test. */
export interface System {
  readonly name: string;
  readonly summary: string;
  readonly nodes: Program | Server | Binary | Absent;
  /** The configuration file that defines the system. Absent for built-in systems and programs given by path. */
  readonly config?: string;
  /** The user's file that called `defineSystem`, if it is known. Run folders keep a copy. */
  readonly definedIn?: string | undefined;
  readonly bugs: readonly PlantedBug[];
  readonly settings: readonly Setting[];
  /** @throws UsageError for settings (`--set key=value`) that the nodes would reject. */
  readonly checkSettings: (settings: Settings, version?: string) => void;
  /** The supported workloads. The first is the default. Null: unknown, so any workload is accepted. */
  readonly workloads: readonly string[] | null;
  /** Whether `workloads` was derived from the client's methods. An `add` is for either sets or counters, so some may not fit. */
  readonly guessesWorkloads?: boolean;
  /** Those of `workloads` that the user defined. */
  readonly ownWorkloads?: readonly Workload[];
  /**
   * The workloads that are compatible with these settings; the first is the default. Others are rejected, because their
   * clients would misread the responses. Default: all workloads suit all settings.
   * @param settings settings that {@link System.checkSettings} accepts.
   */
  readonly workloadsFor?: (settings: Settings) => readonly string[];
  /**
   * @param settings settings that {@link System.checkSettings} accepts.
   * @param workload a guarantee can depend on the workload, such as a weaker one for locks. Default: any workload.
   * @param version the server's version. Default: unknown.
   */
  readonly claimOf: (settings: Settings, workload?: string, version?: string) => Claim;
  /** Why the definition may be wrong. `list` and each run show it. Default: the definition is not experimental. */
  readonly experimental?: string | undefined;
  /** The configurations that `hunt --every-configuration` compares. Default: none. */
  readonly configurations?: readonly Configuration[];
  /** Patterns for log lines that are violations, and for lines that never are. Default: none. */
  readonly failOnLog?: readonly string[];
  readonly ignoreLog?: readonly string[];
  /** Parts of the names of failure groups that do not make a run invalid. Default: none. */
  readonly knownFailures?: readonly string[];
  /** The timeout of each client request. Default: 1 second, or more with `--latency`. */
  readonly callTimeoutMs?: number;
  /** The default number of nodes. Default: 5. */
  readonly nodeCount?: number;
  /** The numbers of nodes that a hunt on real nodes may choose. Default: only the usual one. */
  readonly nodeCounts?: ((settings: Settings) => readonly number[]) | undefined;
  /** The parts of `endpoint.load` that the system's client honors. Default: none. */
  readonly loadShapes?: readonly LoadShape[] | undefined;
  /** Defaults for the run flags. For example, a system with slow failure detection needs long faults. */
  readonly runDefaults?: RunDefaults;
  /** Each run overloads the system once, and checks that its throughput recovers. Default: no overload. */
  readonly overload?: Overload;
  /** Maximum time to elect a new leader. Faults that remove a leader last longer than this. Default: 1 second. */
  readonly failoverMs?: number;
  /** Maximum time for a node to rejoin after a fault. The next fault waits this long. Default: 0. */
  readonly rejoinMs?: number;
  /** Whether the system may stay down until an operator helps. The simulator then reports that as UNKNOWN. */
  readonly needsOperator?: boolean;
  /** When simulated clocks start: `now`, or a time in ISO 8601. */
  readonly startTime?: string;
  /** Whether a replica may lack writes until an operator starts a repair. */
  readonly repairsOnRequest?: boolean;
  /** Whether `readReplica` works with these settings. Default: true. */
  readonly canAudit?: (settings: Settings) => boolean;
  /** Whether a built-in program serves the audit's `readReplica` request. */
  readonly readsReplicas?: boolean;
  /** The requests that a built-in program supports beyond those that its workloads need. Default: none. */
  readonly optionalRequests?: readonly string[];
  /** How long a node may take to work again after a fault. Default: a minute, and longer at the end of a simulation. */
  readonly recoveryTimeoutMs?: number;
  /** The longest fault under which the guarantees hold. Default: any. */
  readonly toleratedOutageMs?: number;
  /** The admin operations of a built-in program. Default: the membership never changes. */
  readonly administration?: Administration;
  /** Whether nodes ever report being the leader. Default: true. */
  readonly hasLeaders?: boolean;
  /** Whether a retried request (same client and `msg_id`) is executed only once, whichever node receives it. */
  readonly deduplicatesRequests?: boolean;
  /** The voting nodes, a majority of which must be healthy for the system to be available. Default: all nodes. */
  readonly votersOf?: (nodes: readonly NodeId[], settings: Settings) => readonly NodeId[];
  /** The number of voters that must be healthy for the system to be available. Default: a majority. */
  readonly neededToServe?: (voterCount: number, settings: Settings) => number;
  /**
   * For clients that send each request to all nodes: the number of matching responses that they wait for. Null or
   * absent: a client sends to one node and trusts its response.
   */
  readonly answersWanted?: (nodeCount: number, settings: Settings) => number | null;
  /**
   * Which nodes must be healthy to serve all clients: a majority of the voters (the default), or all nodes. With `all`,
   * hunts do not require progress from a subset. They heal all faults and then check the final state.
   */
  readonly servesWhenWhole?: "majority" | "all";
  /** Samples settings for one run of a hunt. The result can be empty, and never changes the guarantee. */
  readonly drawSettings?: (stream: Random, nodeCount: number) => Settings;
}

/** A system whose nodes are a built-in program. */
export type BuiltIn = System & {
  readonly nodes: Program;
  readonly workloads: readonly string[];
};

/** Defaults for the options of a run. */
export interface RunDefaults<Time = number> {
  readonly concurrency?: string;
  /** In seconds, like `timeLimit`. */
  readonly faultInterval?: Time;
  /** @deprecated Use `faultInterval`. */
  readonly nemesisInterval?: Time;
  readonly timeLimit?: Time;
  readonly rate?: number;
}
