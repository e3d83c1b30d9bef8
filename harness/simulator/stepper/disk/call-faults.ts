import { constants } from "node:os";
import type { CrashPoint, FailingCall } from "../../../core/faults/fault-types.ts";
import { matchesFile } from "../../../core/faults/io-sites.ts";
import type { Call } from "./events.ts";

/** Which calls the stepper holds until they are answered, as in its `enum holding`. */
export const HOLDINGS = ["nothing", "changes", "reads too"] as const;
export type Holding = (typeof HOLDINGS)[number];

export interface CallFaultsOptions {
  readonly dataFolder: string;
  readonly nowUs: () => number;
  readonly setHolding: (holding: Holding) => void;
  readonly answer: (thread: number, answer: Answer) => void;
}

export interface Answer {
  readonly delayMs?: number;
  readonly error?: number;
  /** The thread is held again if its call succeeds. */
  readonly holdsAfter?: boolean;
  /** The thread makes a part of its write, and stays held. */
  readonly tears?: boolean;
}

/** The call at which a node has stopped. `point.nth` is the call's real number. */
export interface Reached {
  readonly point: CrashPoint;
  readonly call: Call;
  readonly thread: number;
}

interface Trap {
  readonly sinceUs: number;
  /** How many calls have matched each point. */
  readonly counts: Map<CrashPoint, number>;
  /** The calls that reach a point if they succeed, by thread. */
  readonly running: Map<number, Reached>;
  readonly onReached: (reached: Reached) => void;
}

/** A fault that affects calls of one kind. */
export interface Tampering {
  readonly call: FailingCall;
  /** Default: any file. */
  readonly file?: string;
  /** The first matching call to affect, and the number of calls. Default: all. */
  readonly nth?: number;
  readonly count?: number;
  /** Default: the calls fail with EIO. */
  readonly delayMs?: number;
  readonly onFirst: () => void;
}

/** Decides what happens to each call that changes a node's disk, while a fault needs that. */
export class CallFaults {
  /** The calls that the current tampering has affected. */
  tampered: { readonly firstCall?: Call; readonly count: number } = { count: 0 };
  /** How many calls have matched it. */
  matched = 0;
  /** Whether a call of the node's current incarnation has failed. */
  hasFailedCalls = false;
  readonly #options: CallFaultsOptions;
  #trap: Trap | null = null;
  #tampering: Tampering | null = null;
  /** Until the node ends, only this many more syncs are made. */
  #syncsLeft = Number.POSITIVE_INFINITY;
  /** The node is about to crash at this point, and no other call may pass it. */
  #stoppedAt: CrashPoint | null = null;

  constructor(options: CallFaultsOptions) {
    this.#options = options;
  }

  /** Stops the first thread that reaches one of the points. The trap outlasts a restart. Returns what removes it. */
  trap(points: readonly CrashPoint[], onReached: Trap["onReached"]): () => void {
    const counts = new Map(points.map((point) => [point, 0]));
    this.#trap = { sinceUs: this.#options.nowUs(), counts, running: new Map(), onReached };
    this.#update();
    return () => {
      this.#trap = null;
      this.#update();
    };
  }

  tamper(tampering: Tampering | null): void {
    this.#tampering = tampering;
    this.tampered = { count: 0 };
    this.matched = 0;
    this.#update();
  }

  /** Makes a part of the write at which the thread has stopped. Kill the node next. */
  tear({ thread }: Reached): void {
    this.#options.answer(thread, { tears: true });
  }

  stall(afterSyncs: number): void {
    this.#syncsLeft = afterSyncs;
    this.#update();
  }

  onNodeEnded(): void {
    this.#syncsLeft = Number.POSITIVE_INFINITY;
    this.#stoppedAt = null;
    this.hasFailedCalls = false;
    this.#update();
  }

  onHeldBefore(thread: number, call: Call): void {
    if (this.#stoppedAt && this.#isAt(this.#stoppedAt, call)) return;
    if (call.call === "fsync" && this.#syncsLeft-- <= 0) return;
    const points = this.#pointsAt(call);
    const before = points.find(({ at }) => at.startsWith("before"));
    if (before) this.#stop({ point: before, call, thread });
    else this.#pass(thread, call, points[0]);
  }

  #pass(thread: number, call: Call, after: CrashPoint | undefined): void {
    if (after) this.#trap?.running.set(thread, { point: after, call, thread });
    const tampering = this.#tamperingAt(call);
    if (tampering) this.#count(tampering, call);
    const fault = tampering?.delayMs
      ? { delayMs: tampering.delayMs }
      : { error: constants.errno.EIO };
    this.#options.answer(thread, { holdsAfter: after !== undefined, ...(tampering && fault) });
  }

  onHeldAfter(thread: number): void {
    const reached = this.#trap?.running.get(thread);
    if (reached) this.#stop(reached);
    else this.#options.answer(thread, {});
  }

  /** Counts the call, and returns the tampering if it is affected. */
  #tamperingAt(call: Call): Tampering | null {
    if (this.#tampering?.call !== call.call) return null;
    const { count = Number.POSITIVE_INFINITY, delayMs, file, nth = 1 } = this.#tampering;
    // sync(2) cannot report an error.
    if (!this.#isOn(file, call) || (call.name === "sync" && !delayMs)) return null;
    return ++this.matched >= nth && this.tampered.count < count ? this.#tampering : null;
  }

  #count({ delayMs, onFirst }: Tampering, call: Call): void {
    const { count, firstCall = call } = this.tampered;
    this.tampered = { count: count + 1, firstCall };
    this.hasFailedCalls ||= delayMs === undefined;
    if (count === 0) onFirst();
  }

  /** Counts the call, and returns the points that it reaches. */
  #pointsAt(call: Call): readonly CrashPoint[] {
    if (this.#trap === null) return [];
    const { counts, sinceUs } = this.#trap;
    const waitedMs = (this.#options.nowUs() - sinceUs) / 1_000;
    return [...counts].flatMap(([point, count]) => {
      if (!this.#isAt(point, call)) return [];
      counts.set(point, count + 1);
      if (point.follows && point.follows !== call.follows) return [];
      const { afterMs = 0, ...plain } = point;
      return count + 1 >= point.nth && waitedMs >= afterMs ? [{ ...plain, nth: count + 1 }] : [];
    });
  }

  #isAt({ at, file, tears }: CrashPoint, call: Call): boolean {
    return at.endsWith(call.call) && (!tears || call.canTear) && this.#isOn(file, call);
  }

  #isOn(file: string | undefined, { path }: Call): boolean {
    if (file === undefined) return true;
    return matchesFile(file, file.startsWith("/") ? `${this.#options.dataFolder}/${path}` : path);
  }

  /** A stalled disk completes no sync. A checkpoint could otherwise save the data of a stalled log. */
  #stop(reached: Reached): void {
    const trap = this.#trap;
    this.#trap = null;
    this.#stoppedAt = reached.point;
    this.#syncsLeft = 0;
    trap?.onReached(reached);
  }

  #update(): void {
    const isStalled = this.#syncsLeft !== Number.POSITIVE_INFINITY;
    const holding = isStalled || this.#trap || this.#tampering ? "changes" : "nothing";
    this.#options.setHolding(this.#tampering?.call === "read" ? "reads too" : holding);
  }
}
