/** The browser app's data, apart from the operation table. Times are microseconds since the run started. */
export interface PageFacts {
  readonly endUs: number;
  /** The number of concurrent workers, which is also the step between a worker's process IDs. 0 if unknown. */
  readonly concurrency: number;
  /** The nodes by role. The role is null if the system has no named roles. */
  readonly groups: readonly { readonly role: string | null; readonly nodes: readonly string[] }[];
  readonly nodes: readonly string[];
  readonly windows: readonly PageWindow[];
  readonly leaders: readonly PageWindow[];
  /** What the timeline shows at first. Default: the first finding. */
  readonly openingNs?: readonly [from: number, to: number];
  /** In the same order as the findings on the page. */
  readonly findings: readonly PageFinding[];
  readonly moments: readonly NodeMoment[];
  readonly logs: readonly PageLog[];
  /** The measured clock offsets of the nodes. */
  readonly clocks: readonly ClockReading[];
  /** Null if individual messages were not traced. */
  readonly messages: MessageSeries | null;
  /** Null if this workload has no quantity to chart. */
  readonly boundsChart: BoundsChart | null;
  /** One sentence for each kind of data that was omitted or truncated. */
  readonly omissions: readonly string[];
}

export interface PageWindow {
  readonly isTerm?: true;
  readonly fault: string;
  readonly description: string;
  readonly nodes: readonly string[];
  readonly fromUs: number;
  /** Null if the fault was still active at the end of the history. */
  readonly toUs: number | null;
}

export interface PageFinding {
  readonly title: string;
  /** The last operation's invocation time, or when the violation was detected. Null if unknown. */
  readonly atUs: number | null;
  /** Rows of the operation table. */
  readonly rows: readonly number[];
  /** The steps of the explanation. */
  readonly steps: readonly string[];
  /** The row of the operation that has no valid position in the order, if the finding identifies one. */
  readonly stuck: number | null;
  /** The rows of the other operations, in a valid order. */
  readonly order: readonly number[];
}

/** A node's state from `atUs` until its next entry. */
export interface NodeMoment {
  readonly atUs: number;
  readonly node: string;
  /** `leader`, `follower`, `paused as leader`, `down: killed`. */
  readonly role: string;
  readonly leader: boolean;
  /** True if the node is down or paused. */
  readonly isAway: boolean;
  readonly term: number | null;
}

export interface PageLog {
  readonly node: string;
  readonly lines: readonly {
    readonly atUs: number;
    readonly text: string;
    /** Present if a program printed the line. The timeline draws these. `match`: the log checker noted the line. */
    readonly kind?: "output" | "match";
  }[];
}

export interface ClockReading {
  readonly atUs: number;
  readonly node: string;
  readonly offsetMs: number;
}

/** Message counts by outcome, in equal time buckets. */
export interface MessageSeries {
  readonly partUs: number;
  readonly sent: readonly number[];
  readonly received: readonly number[];
  readonly lost: readonly number[];
}

/** Observed values and the bounds that earlier operations allow, for sets, counters, queues and banks. */
export interface BoundsChart {
  readonly title: string;
  /** The labels of the lower and upper lines. */
  readonly labels: readonly [string, string];
  /** Both lines as steps in time order. For reads, these are the lowest and highest allowed values. */
  readonly bounds: readonly (readonly [atUs: number, low: number, high: number])[];
  /** Valid observed values. */
  readonly seen: readonly BoundsPoint[];
  /** Invalid observed values. */
  readonly wrong: readonly BoundsPoint[];
}

export type BoundsPoint = readonly [atUs: number, value: number];
