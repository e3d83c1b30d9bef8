import type { z } from "zod";
import type { Cluster } from "../cluster/cluster.ts";
import type { FaultAim, FaultName } from "../core/faults/faults.ts";
import type { NodeId } from "../core/ids.ts";
import type { Plan } from "../core/plans/plan.ts";
import type { Seed } from "../core/random.ts";
import type { Clock } from "../core/time/clock.ts";
import type { Json } from "../core/values/json.ts";
import type { Administered } from "./admin-requests.ts";
import type { FaultOptions } from "./fault-options.ts";
import type { CrashTours } from "./faults/crash-point/crash-tours.ts";
import type { NodeHolds } from "./node-holds.ts";
import type { Nemesis } from "./package.ts";
import type { Shrinking } from "./shrinking.ts";

/** Properties that planning and scheduling look up with `hasTrait`, so that they need no lists of fault names. */
export interface FaultTraits {
  /** Crashes nodes, which may be restarted within milliseconds. */
  readonly isCrash?: true;
  /** Takes its targets out of the cluster, so a system should replace a leader that it hits. */
  readonly deposes?: true;
  /** A new injection takes the place of the active one, in a single update. */
  readonly isReplaceable?: true;
  /** Acts only on the links between nodes, so it is skipped with a single node. */
  readonly needsLinks?: true;
  /** Takes no node out of the cluster, so it can overlap with a fault that does. */
  readonly onlyDegrades?: true;
  /** Can remove a node from the cluster for a long time or permanently. */
  readonly losesMembers?: true;
  /** Does permanent damage, so a node that cannot restart does not count as a failure to heal. */
  readonly isLasting?: true;
  /** The options that only this fault has. They are given as text. Default: none. */
  readonly options?: z.ZodObject;
  /** Why valid options do not fit each other or the system, or null if they do. */
  checkOptions?(
    options: FaultOptions,
    system: AimedSystem,
  ): { readonly problem: string; readonly hint: string } | null;
}

/** What an aim is checked against. A property that is undefined is not checked. */
export interface AimedSystem extends Pick<Plan, "nodes" | "roles"> {
  readonly hasLeaders?: boolean | undefined;
  readonly isOpaque?: boolean;
  /** The names of the maintenance operations. */
  readonly operations?: readonly string[];
  readonly ioSites?: boolean | undefined;
  readonly isSimulated?: boolean;
}

/** A type of fault: its targets, and how it is injected and healed. The built-in faults are in `faults/`. */
export interface Fault<Name extends string = FaultName> extends FaultTraits {
  readonly name: Name;
  /** A one-sentence description. */
  readonly summary: string;
  /** The targets that Faultline chooses from. */
  readonly targets: readonly string[];
  /** Further targets, which are used only if the user names them. Default: none. */
  readonly otherTargets?: readonly string[];
  /** Whether `targets` also apply to a system with several roles. Default: the roles take turns. */
  readonly ignoresRoles?: true;
  /** How the user aimed the fault in this run. The aims take turns. Default: Faultline chooses everything. */
  readonly aims?: readonly FaultAim[];
  /** For `maintenance`: the operations that this run chooses from. */
  readonly operations?: readonly string[];
  /** The value of a start operation that separates these groups of nodes. Omitted if the fault cannot do that. */
  readonly between?: (sides: readonly (readonly NodeId[])[]) => Json;
  /**
   * The targets to use first. Followers come first, so that the system is available during this fault at least once.
   * Leaders come next, because most bugs appear when a system loses its leader.
   */
  readonly firstTargets: readonly string[];
  /** The names of the operations that inject and heal the fault. */
  readonly start: string;
  readonly stop: string;
  /** True for admin operations. They are scheduled independently of faults and undone once, at the end. */
  readonly isAdminOperation?: true;
  /** Whether the fault is sometimes injected and healed several times in one turn. */
  readonly flaps?: true;
  /** A variant without the limit that keeps the fault survivable. Omitted if the fault has no such limit. */
  readonly unbounded?: Fault;
  readonly shrinking: Shrinking;
  /** @throws UsageError if the system does not support this fault. */
  create(context: NemesisContext): Nemesis;
}

export interface NemesisContext {
  readonly cluster: Cluster;
  readonly seed: Seed;
  readonly holds: NodeHolds;
  readonly roles?: Plan["roles"] | undefined;
  /** Nodes that corruption may destroy permanently. Default: none. */
  readonly endangered?: readonly NodeId[];
  /** True if episodes control the timing, so faults wait only for a leader. Default: false. */
  readonly usesEpisodes?: boolean;
  /** The clock used to wait for a leader when there is none. Default: faults do not wait. */
  readonly clock?: Clock | undefined;
  /** The largest error that the clock fault may give a wall clock. Default: no bound. */
  readonly maxClockErrorMs?: number | undefined;
  /** The voting nodes, a majority of which must be spared permanent damage. Default: all nodes. */
  readonly voters?: readonly NodeId[];
  /** Which I/O sites have had a crash. Default: the fault keeps that to itself. */
  readonly crashTours?: CrashTours;
  /** Access to the system's admin operations, if it has any. */
  readonly administered?: Administered | undefined;
}
