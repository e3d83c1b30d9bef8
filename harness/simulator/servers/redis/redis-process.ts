import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Machine } from "../../engine/incarnation.ts";
import { SyncSocket } from "../../native/sync-socket.ts";
import { outside } from "../../nodejs/sim-process.ts";
import type { ServerHost } from "../lockstep/server-host.ts";
import { OWN_USER, settingIn } from "./configuration.ts";
import { encode } from "./requests.ts";

const US_PER_MS = 1_000;
const GO = Buffer.from("g");
/** Short waits let the watchdog stop a run in which a script never ends. */
const WAIT_MS = 100;
/** The server takes a monotonic time of zero to mean "never". */
const UPTIME_US = 1_000_000_000;
/** The longest time between two runs of the server's periodic work, with `hz 1`. */
const LONGEST_PERIOD_US = 1_000_000;

/** One start of the real server. It stands still, except during {@link RedisProcess.step}. */
export class RedisProcess {
  /** The virtual time at which the server's next timer is due. */
  nextTimerUs = 0;
  /** What the server started with. CONFIG REWRITE changes it for the next start. */
  readonly configuration: string;
  readonly #host: ServerHost;
  readonly #machine: Machine;
  readonly #control: SyncSocket;
  readonly #pid: number;
  #uptimeUs = UPTIME_US;

  /** Returns when the server has loaded its data, or has exited. */
  constructor(host: ServerHost, machine: Machine, program: string) {
    this.configuration = readFileSync(join(host.folder, "redis.conf"), "utf8");
    this.#host = host;
    this.#machine = machine;
    const [control, theirs] = SyncSocket.pair();
    this.#control = control;
    this.#setTime();
    try {
      this.#pid = host.start([program, "redis.conf"], {
        descriptors: [theirs.descriptor],
        preload: "event-loop-steps",
      });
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

  /** Runs a command on a connection of its own, and returns the raw replies to AUTH and to the command. */
  call(...words: readonly string[]): string {
    const socket = this.connect();
    socket?.write(Buffer.concat([encode("AUTH", OWN_USER, ""), encode(...words)]));
    this.step();
    const reply = socket?.read().toString() ?? "";
    socket?.close();
    return reply;
  }

  /** The current value of a setting. If the configuration disables CONFIG, that is the value that it sets, if any. */
  setting(name: string): string | undefined {
    const [, value] = /\r\n(\w+)\r\n$/.exec(this.call("CONFIG", "GET", name)) ?? [];
    return value ?? settingIn(this.configuration, name);
  }

  /** Sends SIGTERM. The server saves and exits in its periodic work, so its clock skips ahead to that. */
  terminate(): void {
    // The server refuses to exit until it has noticed that its first append-only file is written.
    this.#runPeriodicWork();
    if (!this.hasExited) outside(() => process.kill(this.#pid, "SIGTERM"));
    this.#runPeriodicWork();
  }

  kill(): void {
    this.#host.kill();
    this.#control.close();
  }

  #runPeriodicWork(): void {
    this.#uptimeUs += LONGEST_PERIOD_US;
    this.step();
  }

  #setTime(): void {
    const nowUs = this.#machine.nowUs();
    const wallUs = this.#machine.wallClockMs() * US_PER_MS + (nowUs % US_PER_MS);
    this.#host.setTime(wallUs, this.#uptimeUs + nowUs);
  }

  /** Reads the report of event-loop-steps.c. */
  #untilIdle(): void {
    while (!this.hasExited) {
      const report = this.#control.read(WAIT_MS);
      if (report.length === 0) continue;
      this.nextTimerUs = this.#machine.nowUs() + report.readDoubleLE(0) * US_PER_MS;
      return;
    }
  }
}
