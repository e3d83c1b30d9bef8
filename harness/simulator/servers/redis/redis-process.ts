import { join } from "node:path";
import type { Machine } from "../../nodejs/incarnation.ts";
import type { ServerHost } from "../lockstep/server-host.ts";
import { SyncSocket } from "../lockstep/sync-socket.ts";
import { encode } from "./requests.ts";

const US_PER_MS = 1_000;
const GO = Buffer.from("g");
/** Short waits let the watchdog stop a run in which a script never ends. */
const WAIT_MS = 100;
/** The server takes a monotonic time of zero to mean "never". */
const UPTIME_US = 1_000_000_000;

/** The last sync of the append-only file. */
export interface Synced {
  readonly inode: number;
  readonly bytes: number;
}

/** One start of the real server. It stands still, except during {@link RedisProcess.step}. */
export class RedisProcess {
  /** The virtual time at which the server's next timer is due. */
  nextTimerUs = 0;
  /** Null until this process has synced the file. */
  synced: Synced | null = null;
  readonly #host: ServerHost;
  readonly #machine: Machine;
  readonly #control: SyncSocket;

  /** Returns when the server has loaded its data, or has exited. */
  constructor(host: ServerHost, machine: Machine, command: readonly string[]) {
    this.#host = host;
    this.#machine = machine;
    const [control, theirs] = SyncSocket.pair();
    this.#control = control;
    this.#setTime();
    try {
      host.start(command, { descriptors: [theirs.descriptor], preload: "event-loop-steps" });
    } finally {
      theirs.close();
    }
    this.#untilIdle();
  }

  get hasExited(): boolean {
    return this.#control.isEnded;
  }

  /** Lets the server handle what it has received and the timers that are due, until it has nothing left to do. */
  step(): void {
    this.#setTime();
    this.#control.write(GO);
    this.#untilIdle();
  }

  /** Runs the server's periodic work if it is due, and returns whether it was. Idle time is skipped, so call this first. */
  catchUp(): boolean {
    const isDue = this.#machine.nowUs() >= this.nextTimerUs;
    if (isDue) this.step();
    return isDue;
  }

  /** Returns null if the server has exited. */
  connect(): SyncSocket | null {
    return SyncSocket.connect(join(this.#host.folder, "socket"));
  }

  /** Runs a command on a connection of its own, and returns the raw reply. */
  call(...words: readonly string[]): string {
    const socket = this.connect();
    socket?.write(encode(...words));
    this.step();
    const reply = socket?.read().toString() ?? "";
    socket?.close();
    return reply;
  }

  kill(): void {
    this.#host.kill();
    this.#control.close();
  }

  #setTime(): void {
    const nowUs = this.#machine.nowUs();
    const wallUs = this.#machine.wallClockMs() * US_PER_MS + (nowUs % US_PER_MS);
    this.#host.setTime(wallUs, UPTIME_US + nowUs);
  }

  /** Reads the report of event-loop-steps.c. */
  #untilIdle(): void {
    while (!this.hasExited) {
      const report = this.#control.read(WAIT_MS);
      if (report.length === 0) continue;
      this.nextTimerUs = this.#machine.nowUs() + report.readDoubleLE(0) * US_PER_MS;
      const inode = report.readDoubleLE(8);
      if (inode !== 0) this.synced = { inode, bytes: report.readDoubleLE(16) };
      return;
    }
  }
}
