import { HarnessError } from "../../../../core/errors.ts";
import { SyncSocket } from "../../../native/sync-socket.ts";
import { outside } from "../../../nodejs/sim-process.ts";
import type { TcpTimeouts } from "../../../tcp/keep-alive.ts";
import type { ServerHost } from "../../lockstep/server-host.ts";

/** These four constants follow postgres-turns.c. */
const TURN_SIGNAL = 40;
const REPORT_BYTES = 32;
const KINDS = ["parked", "socket-full", "syncing", "woken", "forked", "exited", "stopped"] as const;
const NEVER_US = 2 ** 63;
/** The simulator's watchdog can stop a statement that never ends only between two waits. */
const WAIT_MS = 250;
const MS_PER_S = 1_000;

interface Report {
  readonly kind: (typeof KINDS)[number];
  readonly pid: number;
  readonly deadlineUs: number;
  readonly timeouts: TcpTimeouts;
}

/** What a process did between two waits. Process ids are real. */
export interface Turn {
  /** `stopped`: the whole server has exited. */
  readonly end: Exclude<Report["kind"], "woken" | "forked">;
  /** When the process's next timeout expires, on its monotonic clock. */
  readonly deadlineUs: number | null;
  /** The processes that it signaled or released. */
  readonly woken: readonly number[];
  readonly forked: readonly number[];
  /** What a backend has set on its client's socket. Meaningless after an exit. */
  readonly timeouts: TcpTimeouts;
}

/** Runs the processes of a PostgreSQL server one at a time. All methods wait synchronously. */
export class Turns {
  /** False once a wait has failed or was interrupted, after which the state of the server is unknown. */
  isIntact = true;
  readonly #control: SyncSocket;
  readonly #supervisor: number;
  readonly #host: ServerHost;
  #postmaster: number | null = null;
  #unread: Buffer = Buffer.alloc(0);
  #log = "";

  /** Loads the program, which does not start before {@link Turns.start}. */
  constructor(host: ServerHost, command: readonly string[]) {
    const [own, other] = SyncSocket.pair();
    this.#host = host;
    this.#control = own;
    this.#supervisor = host.start(command, {
      descriptors: [other.descriptor],
      preload: "postgres-turns",
    });
    other.close();
    this.#next();
  }

  /** Creates the postmaster, which waits for its first turn, and returns its process id. */
  start(): number {
    signal(this.#supervisor, TURN_SIGNAL);
    this.#postmaster = this.#next().pid;
    return this.#postmaster;
  }

  /** Lets one process run until it waits or exits. */
  run(pid: number): Turn {
    const [woken, forked]: [number[], number[]] = [[], []];
    signal(pid, TURN_SIGNAL);
    for (;;) {
      const { deadlineUs, kind, pid: subject, timeouts } = this.#next();
      if (kind === "woken") woken.push(subject);
      else if (kind === "forked") forked.push(subject);
      else if (kind === "stopped" || subject === pid) {
        if (kind === "stopped") this.#postmaster = null;
        return {
          end: kind,
          deadlineUs: deadlineUs < NEVER_US ? deadlineUs : null,
          woken,
          forked,
          timeouts,
        };
      }
    }
  }

  /** Asks for a fast shutdown, which the postmaster begins at its next turn. */
  requestShutdown(): void {
    if (this.#postmaster !== null) signal(this.#postmaster, "SIGINT");
  }

  /** Kills all processes of the server, and waits until they have gone. */
  kill(): void {
    if (this.#postmaster === null || !this.isIntact) return;
    signal(this.#postmaster, "SIGKILL");
    this.#postmaster = null;
    while (this.#next().kind !== "stopped");
  }

  /** What the server has logged since the previous call. */
  takeLog(): string {
    const log = this.#log;
    this.#log = "";
    return log;
  }

  close(): void {
    this.#control.close();
  }

  #next(): Report {
    this.isIntact = false;
    let at = this.#unread.indexOf(0);
    while (at < 0 || this.#unread.length < at + REPORT_BYTES) {
      if (this.#control.isEnded) {
        const output = `${this.#host.readLog()}${this.takeLog()}${this.#unread}`;
        throw new HarnessError(`PostgreSQL exited unexpectedly:\n${output}`.trim());
      }
      const bytes = this.#control.read(WAIT_MS);
      this.#unread = this.#unread.length === 0 ? bytes : Buffer.concat([this.#unread, bytes]);
      at = this.#unread.indexOf(0);
    }
    const bytes = this.#unread;
    if (at > 0) this.#log += bytes.toString("utf8", 0, at);
    this.#unread = bytes.subarray(at + REPORT_BYTES);
    this.isIntact = true;
    return {
      kind: KINDS[bytes.readUInt8(at + 1)] ?? "stopped",
      pid: bytes.readInt32LE(at + 4),
      deadlineUs: bytes.readDoubleLE(at + 8),
      timeouts: {
        idleMs: bytes.readInt32LE(at + 16) * MS_PER_S,
        intervalMs: bytes.readInt32LE(at + 20) * MS_PER_S,
        probes: bytes.readInt32LE(at + 24),
        userTimeoutMs: bytes.readInt32LE(at + 28),
      },
    };
  }
}

function signal(pid: number, which: number | string): void {
  outside(() => process.kill(pid, which));
}
