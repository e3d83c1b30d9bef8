import type { NodeId, ProcessId } from "../ids.ts";
import type { Op } from "./op.ts";

/** The events inside a cluster, in order. */
export interface Trace {
  readonly nodes: readonly NodeId[];
  /** In ascending ID order. */
  readonly events: readonly TraceEvent[];
  /** The number of earlier events that were dropped. */
  readonly droppedCount: number;
  /** The number of messages that were not recorded because too many arrived at once. Default: 0. */
  readonly unwrittenCount?: number;
  /** Set if the nodes are simulated Node.js programs, whose events have no known causes. */
  readonly isOfServices?: true;
  /** All that each stepped program has printed, of which `events` has only the end. */
  readonly output?: Readonly<Record<string, string>>;
  /** The lines of code to which events refer. Present if the run was repeated to find them. */
  readonly frames?: readonly Frame[];
  /** Where the threads of stuck nodes waited at the end of the run. */
  readonly stacks?: readonly ProgramStacks[];
}

/** The stacks of one stepped program on one node. */
export interface ProgramStacks {
  readonly node: NodeId;
  readonly program: string;
  readonly unit: "goroutine" | "thread";
  /** Those that wait for a lock come first, and then those in the program's own code. */
  readonly groups: readonly ThreadGroup[];
  /** What the runtime or the debugger printed. */
  readonly text: string;
  /** Why there are no groups, and what to do. */
  readonly problem?: string;
}

/** Threads with equal stacks. */
export interface ThreadGroup {
  readonly count: number;
  /** As the runtime says it, such as `chan receive`. Empty if it says nothing. */
  readonly state: string;
  readonly waitsForLock: boolean;
  /** Innermost first. A function without debug information has an empty `file`. */
  readonly calls: readonly (Frame & { readonly name: string })[];
}

/** A line of code. */
export interface Frame {
  /** Relative to the working directory, or for a package to its `node_modules`. */
  readonly file: string;
  readonly line: number;
  readonly isInPackage: boolean;
  /** The text of the line and of those around it, starting with the line `firstLine`. */
  readonly code: readonly string[];
  readonly firstLine: number;
}

/** The code behind an event of a Node.js program. */
export interface Origin {
  /** Indexes into {@link Trace.frames}, innermost first. They continue across `await`. */
  readonly stack?: readonly number[];
  /** The ID of the `sent` or `called` event on whose behalf the code ran. */
  readonly request?: number | undefined;
  /** Identifies the program's call in another run of the same plan. */
  readonly moment?: string;
}

/** The error that ended a Node.js program. */
export interface Crash {
  /** Such as `an unhandled rejection`. */
  readonly how: string;
  readonly error: string;
  /** The frames of the error itself. */
  readonly stack?: readonly number[];
  /** Where the rejected promise was created, the socket behind the error was opened, or the callback was scheduled. */
  readonly created?: {
    readonly what: "promise" | "socket" | "callback";
    readonly stack: readonly number[];
  };
}

/** Asks for a trace with {@link Trace.frames}, which takes several times as long to record. */
export interface Inspection {
  /** Keeps all events, and not only the newest. */
  readonly keepsAll?: boolean;
  /** Calls `run` just before an event that an earlier run of the same plan recorded. */
  readonly pause?: { readonly before: Pick<TraceEvent, "id" | "moment">; run(): void };
  /** Called as each event is recorded. */
  readonly onEvent?: (event: TraceEvent) => void;
}

interface BaseEvent extends Origin {
  /** Increases in event order, even among events with the same time. */
  readonly id: number;
  /** Microseconds since the run began. */
  readonly atUs: number;
  /** A node ID, a client's {@link clientLane}, or `nemesis`. */
  readonly lane: string;
  /**
   * The direct cause in the same lane: the message being handled, or the invocation behind a client's message. Null for
   * a timer, a completed sync, an external action, or a dropped event.
   */
  readonly cause: number | null;
}

interface MessageFacts {
  /** The `type` of its body. */
  readonly type: string;
  /** A short summary of the rest of its body. */
  readonly detail: string;
}

export interface MessageSent extends BaseEvent, MessageFacts {
  readonly kind: "sent";
  readonly to: string;
  /** For a response of HTTP, PostgreSQL or Redis: the IDs of its requests. */
  readonly answers?: readonly number[];
}

/** A node or a client receives a message. */
export interface MessageReceived extends BaseEvent, MessageFacts {
  readonly kind: "received";
  readonly from: string;
  /** The ID of the send event, or null if it was dropped. Duplicates of a message share it. */
  readonly sent: number | null;
  /** Whether the node's reported state changed as a result. */
  readonly changed: boolean;
}

/** A lost message. It appears in the sender's lane, although the sender is unaware of the loss. */
export interface MessageLost extends BaseEvent, MessageFacts {
  readonly kind: "lost";
  readonly to: string;
  readonly sent: number | null;
  readonly why: string;
  /** The number of consecutive messages on the same link that this event represents. */
  readonly times: number;
  /** When the last of them was lost. */
  readonly untilUs: number;
}

export interface StateChanged extends BaseEvent {
  readonly kind: "state";
  readonly role: string;
  readonly leader: boolean;
  /** Null for systems without terms. */
  readonly term: number | null;
  /** The changes since the previous state, with values as truncated JSON. */
  readonly changes: readonly StateChange[];
}

export interface StateChange {
  readonly name: string;
  /** Null if the node has just started. */
  readonly from: string | null;
  readonly to: string;
}

/** A lifecycle event of a node's process. */
export type ProcessEvent =
  | (BaseEvent & { readonly kind: "started"; readonly incarnation: number })
  /** `why` is null if the harness stopped the process. */
  | (BaseEvent & { readonly kind: "ended"; readonly why: string | null; readonly crash?: Crash })
  | (BaseEvent & { readonly kind: "paused" })
  | (BaseEvent & { readonly kind: "resumed" })
  /** The numbers of unsynced writes that were lost and kept, and the IDs of the lost file operations. */
  | (BaseEvent & {
      readonly kind: "power-lost";
      readonly lost: number;
      readonly kept: number;
      readonly lostEvents?: readonly number[];
    });

export type TraceEvent =
  | MessageSent
  | MessageReceived
  | MessageLost
  | StateChanged
  | ProcessEvent
  | (BaseEvent & { readonly kind: "synced" })
  /** A program makes a system call on a file, one of its timers fires, one of its connections starts or ends, or a thread stalls. */
  | (BaseEvent &
      MessageFacts & {
        readonly kind: "local";
        readonly of: "file" | "timer" | "socket" | "thread";
      })
  /** A line of the console output of a node. */
  | (BaseEvent & {
      readonly kind: "output";
      readonly stream: "stdout" | "stderr";
      readonly text: string;
    })
  | (BaseEvent & { readonly kind: "called"; readonly op: Op })
  | (BaseEvent & { readonly kind: "returned"; readonly op: Op; readonly called: number | null })
  | (BaseEvent & {
      readonly kind: "fault";
      readonly fault: string;
      readonly phase: "start" | "stop";
      readonly outcome: string;
      readonly nodes: readonly NodeId[];
      readonly description: string;
    })
  /** An invariant violation, in the lane of the node that caused it, or a lack of progress in the cluster. */
  | (BaseEvent & { readonly kind: "violation"; readonly name: string; readonly message: string });

/** The lane of a client: `p3`. */
export function clientLane(process: ProcessId): string {
  return `p${process}`;
}
