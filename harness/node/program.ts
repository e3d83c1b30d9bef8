import type { NodeId } from "../core/ids.ts";
import type { Random } from "../core/random.ts";
import type { Json, JsonObject } from "../core/values/json.ts";
import type { Body } from "./message.ts";

/**
 * A node of a built-in system under test: event handlers that use only an injected {@link Env}. A node program uses no
 * `node:*` modules, timers, `Date` or `Math.random`, so the same class runs as a child process, in a container and in
 * the simulator.
 *
 * Handlers run to completion. A handler's messages are sent when it returns. If it throws, nothing is sent and the node
 * crashes. Crashes happen between handlers, never inside one.
 */
export interface NodeProgram {
  /** Called once, before any other handler, with the contents of the disk. */
  onStart(recovered: DiskContents): void;
  /** A message from a peer. */
  onMessage(from: NodeId, body: Body): void;
  /** A request from a client. Respond with {@link Env.reply} at most once, now or later. */
  onRequest(request: Request): void;
  /** A timer set with {@link Env.setTimer} fired. */
  onTimer(name: TimerName): void;
  /** Reports state such as role, term and commit index to invariants, faults and reports. Must have no side effects. */
  inspect(): NodeView;
}

/** A client request. `client` and `id` together identify it, and stay the same when it is retried. */
export interface Request {
  readonly client: string;
  /** The `msg_id` that the client gave this call. */
  readonly id: number;
  readonly body: Body;
}

/** Timers are identified by name. Setting a timer again replaces it. */
export type TimerName = string;

/** The state that a node reports about itself. Faults that target leaders select nodes with `leader: true`. */
export interface NodeView extends JsonObject {
  readonly role: string;
  readonly leader: boolean;
}

/** The whole environment of one incarnation of a node. It is not reused after a crash. */
export interface Env {
  readonly self: NodeId;
  /** All other nodes. */
  readonly peers: readonly NodeId[];
  readonly clock: NodeClock;
  readonly random: Random;
  readonly disk: Disk;
  /** Sends a message, which may be lost, delayed, duplicated or reordered. */
  send(to: NodeId, body: Body): void;
  /** Replies to a request. `request` may be a copy, such as one forwarded by another node. */
  reply(request: Request, body: Body): void;
  /** Sets a timer to fire after `delayMs`. Timers do not survive a crash. */
  setTimer(name: TimerName, delayMs: number): void;
  clearTimer(name: TimerName): void;
  /** Writes a short line to the node's log, for state changes and coverage marks. */
  note(event: string, detail?: JsonObject): void;
}

export interface NodeClock {
  /** Milliseconds since the node started. Never decreases. */
  monotonic(): number;
  /** The node's wall clock, in milliseconds since 1970. It may be skewed and may jump. */
  realtime(): number;
}

/**
 * Files of JSON records. A write is volatile until a later {@link Disk.sync} has called back. A power loss may discard
 * all volatile writes, or any suffix of them. A process crash may do the same, but does not have to.
 */
export interface Disk {
  append(file: string, record: Json): void;
  /** Atomically replaces the whole file. A crash leaves either the old content or the new content. */
  overwrite(file: string, records: readonly Json[]): void;
  /** Calls back once all earlier writes are durable. Callbacks run in the order of the calls. */
  sync(done: () => void): void;
}

/** The recovered records, by file. A file that was never written is absent. One that lost all records may be empty. */
export type DiskContents = ReadonlyMap<string, readonly Json[]>;

/** A node's options: the names of the planted bugs to enable, and the system's settings. */
export interface ProgramOptions {
  readonly bugs: ReadonlySet<string>;
  readonly settings: Readonly<Record<string, string>>;
}

export type ProgramFactory = (env: Env, options: ProgramOptions) => NodeProgram;
