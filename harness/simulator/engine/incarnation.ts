import type { Loss } from "../../cluster/cluster.ts";
import type { Stall } from "../../core/history/stalls.ts";
import type { NodeId } from "../../core/ids.ts";
import type { Seed } from "../../core/random.ts";
import type { Cancel } from "../../core/time/clock.ts";
import type { SteppedMachine } from "./stepped-machine.ts";

/** The name of the host that runs the clients, the probes and the workload. */
export const CLIENT = "client";

/** What a node keeps across restarts. */
export interface Machine {
  readonly node: NodeId;
  /** Derived from the run's seed and the node. Derive further seeds from it by purpose. */
  readonly seed: Seed;
  /** The path that the definition receives as `dataFolder`. It does not exist on the real disk. */
  readonly dataFolder: string;
  readonly observer: ServiceObserver;
  /** Absent for the clients and for third-party servers, whose bytes can depend on earlier runs. */
  readonly contentHash?: HashedContent | undefined;
  /** Absent for the clients. */
  readonly io?: IoHooks | undefined;
  /** Virtual time since the start of the simulation. */
  nowUs(): number;
  /** The node's wall clock in milliseconds since 1970, including any skew. */
  wallClockMs(): number;
}

/** Where faults can interrupt a program's I/O. Unlike an observer, these may end the process that calls them. */
export interface IoHooks {
  readonly isActive: boolean;
  onWrite(segment: Segment, isFirst: boolean): void;
  /** Returns null unless a fault waits for the peer to read only the first `bytes`. */
  onSent(segment: Segment): { readonly bytes: number; onRead(): void } | null;
  onReceived(segment: Segment): void;
  onFile<T>(node: NodeId, call: string, path: string, change: () => T): T;
}

/** Adds the output of a node to the hash of the run. */
export interface HashedContent {
  addSent(segment: Segment): void;
  addWritten(data: Buffer): void;
  addPrinted(text: string): void;
}

/** One simulated Node.js process, from its start to its exit. All clients share one more, named `client`. */
export interface Incarnation {
  readonly machine: Machine;
  /** 1 for the first start of the node. */
  readonly number: number;
  /** Derived from the machine's seed and `number`. */
  readonly seed: Seed;
  /** False after the exit. Microtasks that were already queued still run then, and must have no effect. */
  readonly isAlive: boolean;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The working directory, which starts as a real folder. */
  readonly cwd: string;
  /**
   * Runs `run` in this process as an event of its own, in the caller's `AsyncLocalStorage` context. The event keeps the
   * process alive, waits while the process is paused, and is dropped if the process exits. An exception is uncaught.
   * @param delayUs an integer.
   * @param what a short constant such as `fsync`, which goes into the run's hash.
   */
  schedule(delayUs: number, what: string, run: () => void): Cancel;
  /**
   * Throws an error that names `what` and the line of user code that called it. In a client or a third-party server,
   * that also ends the run.
   */
  refuse(what: string, hint?: string): never;
  /** Registers a function that releases resources at the exit. It must not run user code. */
  onExit(release: () => void): void;
}

/** Creates the exports that replace a module, by its name without `node:`. Each is called at most once. */
export type Substitutes = Readonly<Record<string, () => unknown>>;

/** The files of one node. */
export interface NodeDisk {
  /** The replacements of `fs` and `fs/promises` for one process. */
  substitutes(incarnation: Incarnation): Substitutes;
  /** Keeps a real path readable even if it is in the temporary folder. Call this before the first start. */
  reveal(path: string): void;
  /** Whether a path exists only on this disk. */
  hasCreated(path: string): boolean;
  /** Creates a durable file before the first start. */
  install(path: string, content: string): void;
  /** Called after the process has exited. Returns the numbers of unsynced writes that were discarded and kept, and the age of the oldest discarded one. */
  losePower(seed: Seed): {
    readonly lost: number;
    readonly kept: number;
    readonly oldestLostMs: number;
  };
  /** The numbers of the changes that the latest power loss discarded. See {@link FileCall.change}. */
  readonly lostChanges: readonly number[];
  /** While set, writes fail with ENOSPC. */
  isFull: boolean;
  /** Reports each write that is not yet synced. Returns a function that removes the listener. */
  onWritten(listener: (write: { readonly replaces: boolean }) => void): () => void;
}

/** The connection of a datagram. */
export const NO_CONNECTION = 0;

/** Bytes that one process wrote to one TCP connection in one event, or one datagram. */
export interface Segment {
  /** Identifies the connection within the run. Both directions have the same number. */
  readonly connection: number;
  /** A node, or `client`. */
  readonly from: string;
  readonly to: string;
  /** Whether `from` opened the connection. */
  readonly isFromOpener: boolean;
  /** The port that accepted the connection, or the datagram's destination. */
  readonly port: number;
  readonly data: Buffer;
}

/** Something that a process does with a socket, or that it learns from one: `closed`, or an error code. */
export interface SocketCall {
  readonly call: "connect" | "write" | "read" | "close" | "closed" | `E${string}`;
  readonly connection: number;
  readonly isOpener: boolean;
  readonly peer: string;
}

/** A system call on a file. */
export interface FileCall {
  readonly call: string;
  readonly path: string;
  readonly detail?: Buffer | string | undefined;
  /** The number of the disk's latest change, which this call made if the number is new. */
  readonly change: number;
}

/** The error that ended a process. */
export interface Uncaught {
  /** Such as `an unhandled rejection`. */
  readonly how: string;
  /** The error's name and the first line of its message. */
  readonly error: string;
  /** For an `error` event, the stack of the call that emitted it comes first. */
  readonly stack: string;
  readonly promise?: object | undefined;
}

export interface Ending {
  /** `power`: the machine is gone too, so the peers of its connections notice nothing. */
  readonly by: "itself" | "signal" | "power";
  /** Completes the sentence "The node ...": `exited with status 1`. */
  readonly how: string;
  /** Set if an error ended the process. */
  readonly uncaught?: Uncaught;
  /** Set if the process was stopped only because the run is over. */
  readonly isRunOver?: true;
}

export type ProcessEvent =
  | { readonly kind: "started"; readonly incarnation: number }
  | ({ readonly kind: "ended" } & Ending)
  | { readonly kind: "paused" | "resumed" };

/** Observes simulated Node.js processes and stepped programs. It must not modify anything. */
export interface ServiceObserver {
  onProcess?(node: NodeId, event: ProcessEvent): void;
  /** Text written to the console, stdout or stderr, including its line breaks. */
  onOutput?(node: string, stream: "stdout" | "stderr", text: string): void;
  /** Text written to the file for assertions. */
  onSdkOutput?(node: string, text: string): void;
  /** The calls that a stepper has decided in one turn. Observing them slows the run down. */
  onCalls?(node: string, calls: readonly string[]): void;
  /** Called for each new stepper, before it runs anything. */
  onStepper?(machine: SteppedMachine): void;
  onSent?(segment: Segment): void;
  /** The receiver is about to read the end of the segment. It is the same object as in `onSent`. */
  onReceived?(segment: Segment): void;
  /** The segment will never be read. @param why default: its connection was reset, or its receiver exited. */
  onLost?(segment: Segment, why?: Loss): void;
  /** Called on the stack of the program's call, or just before the socket's callbacks run. */
  onSocket?(node: string, call: SocketCall): void;
  /** Called just before the callback. @param timer its async resource. */
  onTimer?(node: string, type: "timeout" | "interval", ms: number, timer: object): void;
  onFile?(node: NodeId, call: FileCall): void;
  onStall?(stall: Stall): void;
  onSynced?(node: NodeId): void;
  onPowerLost?(
    node: NodeId,
    lostWrites: number,
    keptWrites: number,
    lostChanges?: readonly number[],
  ): void;
}
