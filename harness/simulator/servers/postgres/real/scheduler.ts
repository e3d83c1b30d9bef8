import { HarnessError } from "../../../../core/errors.ts";
import type { Cancel } from "../../../../core/time/clock.ts";
import type { SyncSocket } from "../../../native/sync-socket.ts";
import type { Connection, ConnectionHandler } from "../../connections.ts";
import { fatalError } from "../wire.ts";
import type { Instance } from "./instance.ts";
import type { Turn } from "./turns.ts";

/** Background processes wake up periodically. These waits are skipped while no client is active, so idle time is free. */
const PERIODIC_US = 200_000;
/** The WAL writer needs up to three periods to write an asynchronous commit. */
const PERIODS_AFTER_ACTIVITY = 3;
const NOTHING: Buffer = Buffer.alloc(0);

/** The time and the choices that a server runs on. */
export interface Timing {
  /** The server's monotonic clock. */
  nowUs(): number;
  wallClockUs(): number;
  after(delayUs: number, what: "wake" | "fsync" | "timeout", run: () => void): Cancel;
  /** The time until a signaled process runs. It decides the order of the waiters that one commit releases. */
  wakeUs(): number;
  /** The duration of a commit's sync. */
  syncUs(): number;
}

interface ServerProcess {
  readonly pid: number;
  /** Null for the postmaster and the background processes. */
  client: Client | null;
  /** Whether an event will give it a turn soon. */
  isScheduled: boolean;
  deadlineUs: number | null;
  cancelTimeout: Cancel | null;
  /** Its turns since a client's process last ran. */
  idleTurns: number;
}

interface Client {
  readonly connection: Connection;
  readonly socket: SyncSocket;
  unsent: Buffer;
  hasClosed: boolean;
}

/**
 * Decides which process of a running server has the next turn. A client's process runs when bytes arrive, a timeout
 * expires or another process signals it. Background processes run as soon as they are signaled.
 */
export class Scheduler {
  readonly #instance: Instance;
  readonly #timing: Timing;
  readonly #log: (text: string) => void;
  readonly #processes = new Map<number, ServerProcess>();
  readonly #runnable = new Set<ServerProcess>();
  readonly #background = new Set<ServerProcess>();
  readonly #postmaster: ServerProcess;
  /** Null until a shutdown begins. */
  #onShutDown: (() => void) | null = null;

  /** Starts the server, which recovers if it was killed. @throws HarnessError if it exits. */
  constructor(instance: Instance, timing: Timing, log: (text: string) => void) {
    this.#instance = instance;
    this.#timing = timing;
    this.#log = log;
    this.#postmaster = this.#add(instance.start());
    this.#run(this.#postmaster);
  }

  accept(connection: Connection): ConnectionHandler {
    if (this.#onShutDown) return refuseDuringShutdown(connection);
    const socket = this.#instance.connect(connection.addresses);
    const client: Client = { connection, socket, unsent: NOTHING, hasClosed: false };
    const pid = this.#takeTurn(this.#postmaster).forked.at(-1);
    const backend = this.#processes.get(pid ?? 0);
    if (backend === undefined) throw new HarnessError("PostgreSQL did not accept a connection");
    backend.client = client;
    this.#background.delete(backend);
    this.#runnable.delete(backend);
    const notify = (): void => {
      if (!backend.isScheduled) this.#run(backend);
    };
    return {
      onData(bytes) {
        client.unsent = Buffer.concat([client.unsent, bytes]);
        notify();
      },
      onClose() {
        client.hasClosed = true;
        notify();
      },
    };
  }

  /** Ends all processes at once. The next start rolls back the open transactions. */
  kill(): void {
    this.#instance.turns.kill();
    for (const process of this.#processes.values()) this.#remove(process);
  }

  /** Begins a fast shutdown, which disconnects the clients and writes a checkpoint. */
  shutDown(onDone: () => void): void {
    this.#onShutDown = onDone;
    this.#instance.turns.requestShutdown();
    this.#run(this.#postmaster);
  }

  get isRunning(): boolean {
    return this.#processes.size > 0;
  }

  #add(pid: number): ServerProcess {
    const process = {
      pid,
      client: null,
      isScheduled: false,
      deadlineUs: null,
      cancelTimeout: null,
      idleTurns: 0,
    };
    this.#processes.set(pid, process);
    this.#background.add(process);
    return process;
  }

  #remove(process: ServerProcess): void {
    this.#processes.delete(process.pid);
    this.#background.delete(process);
    process.cancelTimeout?.();
    process.client?.socket.close();
  }

  /** Runs a process, and then the background processes until all of them wait. */
  #run(first: ServerProcess): void {
    this.#runnable.add(first);
    for (const process of this.#runnable) {
      this.#runnable.delete(process);
      if (this.#processes.get(process.pid) !== process) continue;
      if (process.client) this.#serve(process, process.client);
      else this.#takeTurn(process);
    }
  }

  /** Repeats the turn while the socket's buffer is the obstacle, so that its size makes no difference. */
  #serve(backend: ServerProcess, client: Client): void {
    const { connection, socket } = client;
    for (let isFirst = true, isFull = false; !backend.isScheduled; isFirst = false) {
      const sent = client.unsent.length > 0 ? socket.writeSome(client.unsent) : 0;
      client.unsent = client.unsent.subarray(sent);
      if (!isFirst && !isFull && sent === 0) break;
      if (client.hasClosed && client.unsent.length === 0) socket.close();
      const { end, timeouts } = this.#takeTurn(backend);
      if (end !== "exited") connection.setTimeouts(timeouts);
      const output = socket.read();
      if (output.length > 0) connection.send(output);
      isFull = end === "socket-full";
      if (end !== "exited") continue;
      this.#remove(backend);
      this.#runnable.add(this.#postmaster);
      connection.close();
      break;
    }
    for (const process of this.#background) {
      process.idleTurns = 0;
      if (process.cancelTimeout === null) this.#setTimeout(process, process.deadlineUs);
    }
  }

  #takeTurn(process: ServerProcess): Turn {
    const { host, turns } = this.#instance;
    const timing = this.#timing;
    host.setTime(timing.wallClockUs(), timing.nowUs());
    const turn = turns.run(process.pid);
    const log = turns.takeLog();
    if (log !== "") this.#log(log.replaceAll(host.folder, ""));
    process.idleTurns++;
    this.#setTimeout(process, turn.deadlineUs);
    for (const pid of turn.forked) this.#runnable.add(this.#add(pid));
    for (const pid of turn.woken) this.#wake(this.#processes.get(pid), "wake", timing.wakeUs);
    if (turn.end === "syncing") this.#wake(process, "fsync", timing.syncUs);
    if (turn.end === "exited" && process.client === null) {
      this.#remove(process);
      this.#runnable.add(this.#postmaster);
    }
    if (turn.end !== "stopped") return turn;
    this.kill();
    if (this.#onShutDown === null)
      throw new HarnessError(`PostgreSQL exited unexpectedly:\n${log}`.trim());
    this.#onShutDown();
    return turn;
  }

  #wake(process: ServerProcess | undefined, what: "wake" | "fsync", delayUs: () => number): void {
    if (process === undefined || process.isScheduled) return;
    if (process.client === null) {
      this.#runnable.add(process);
      return;
    }
    process.isScheduled = true;
    this.#timing.after(delayUs(), what, () => {
      process.isScheduled = false;
      this.#run(process);
    });
  }

  #setTimeout(process: ServerProcess, deadlineUs: number | null): void {
    if (deadlineUs === process.deadlineUs && process.cancelTimeout !== null) return;
    process.cancelTimeout?.();
    process.cancelTimeout = null;
    process.deadlineUs = deadlineUs;
    if (deadlineUs === null) return;
    const delayUs = Math.max(0, deadlineUs - this.#timing.nowUs());
    const isIdle = process.client === null && process.idleTurns > PERIODS_AFTER_ACTIVITY;
    if (isIdle && delayUs >= PERIODIC_US) return;
    process.cancelTimeout = this.#timing.after(delayUs, "timeout", () => {
      process.cancelTimeout = null;
      if (!process.isScheduled) this.#run(process);
    });
  }
}

/** The postmaster would answer the same, but it stops accepting connections shortly before it exits. */
function refuseDuringShutdown(connection: Connection): ConnectionHandler {
  return {
    onData() {
      connection.send(fatalError("57P03", "the database system is shutting down"));
      connection.close();
    },
    onClose() {},
  };
}
