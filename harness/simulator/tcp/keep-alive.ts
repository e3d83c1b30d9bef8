import type { Cancel } from "../../core/time/clock.ts";
import type { Link } from "./links.ts";
import { kernelWaitUs } from "./send-queue.ts";
import type { Tcp } from "./tcp.ts";

const US_PER_MS = 1_000;

/** The socket options TCP_KEEPIDLE, TCP_KEEPINTVL, TCP_KEEPCNT and TCP_USER_TIMEOUT of tcp(7). */
export interface TcpTimeouts {
  readonly idleMs: number;
  readonly intervalMs: number;
  readonly probes: number;
  /** How long data or probes may go unanswered, in place of their usual number of attempts. Default: 0, which is off. */
  readonly userTimeoutMs?: number;
}

/** What libuv sets together with an initial delay. */
const LIBUV = { intervalMs: 1_000, probes: 10 } as const;
/** Linux's defaults, which remain if the initial delay is less than a second. */
const LINUX: TcpTimeouts = { idleMs: 7_200_000, intervalMs: 75_000, probes: 9 };
/** A run does not wait for probes as rare as Redis's or Linux's default before it expects the system to recover. */
const RARE_IDLE_MS = 300_000;

/** What `socket.setKeepAlive(true, ...)` sets. */
export function libuvTimeouts(idleSeconds: number): TcpTimeouts {
  return idleSeconds < 1 ? LINUX : { ...LIBUV, idleMs: idleSeconds * 1_000 };
}

export interface Prober {
  /** Whether the end has unacknowledged packets, whose retransmission takes the place of probes. */
  isSending(): boolean;
  /** Whether the peer's kernel no longer knows the connection. */
  isForgotten(): boolean;
  onDead(code: "ETIMEDOUT" | "ECONNRESET"): void;
}

/** The keep-alive probes of one end. An answered probe has no effect, so probes are events only while they can fail. */
export class KeepAlive {
  /** When the end last received a packet. */
  heardUs = 0;
  readonly #tcp: Tcp;
  readonly #link: Link;
  readonly #prober: Prober;
  #schedule: TcpTimeouts | null = null;
  #cancel: Cancel | null = null;

  constructor(tcp: Tcp, link: Link, prober: Prober) {
    this.#tcp = tcp;
    this.#link = link;
    this.#prober = prober;
  }

  get userTimeoutMs(): number {
    return this.#schedule?.userTimeoutMs || Number.POSITIVE_INFINITY;
  }

  /** Null turns the probes off. */
  set(timeouts: TcpTimeouts | null): void {
    this.#stop();
    this.#schedule = timeouts;
    this.watch();
  }

  /** Call this whenever the peer may have become silent or have forgotten the connection. */
  watch(): void {
    const schedule = this.#schedule;
    if (schedule === null || this.#cancel !== null) return;
    if (!this.#isSilent() && !this.#prober.isForgotten()) return;
    const { nowUs } = this.#tcp.options.world;
    const idleUs = kernelWaitUs(this.#link, this.heardUs, schedule.idleMs);
    this.#probeAfter(idleUs - ((nowUs - this.heardUs) % idleUs), schedule, 0);
  }

  #probeAfter(delayUs: number, schedule: TcpTimeouts, unanswered: number): void {
    const { heardUs } = this;
    const { links, options } = this.#tcp;
    this.#tcp.setRecovering(this, this.#link, schedule.idleMs < RARE_IDLE_MS);
    this.#cancel = options.world.after(Math.max(delayUs, US_PER_MS), this.#link.label, () => {
      this.#stop();
      if (heardUs !== this.heardUs || this.#prober.isSending()) this.watch();
      else if (unanswered === probeLimit(schedule)) this.#prober.onDead("ETIMEDOUT");
      else if (this.#isSilent()) {
        if (this.#link.isBlocked) links.heldPackets++;
        const intervalUs = kernelWaitUs(this.#link, options.world.nowUs, schedule.intervalMs);
        this.#probeAfter(intervalUs, schedule, unanswered + 1);
      } else if (this.#prober.isForgotten()) this.#prober.onDead("ECONNRESET");
    });
  }

  #stop(): void {
    if (this.#cancel === null) return;
    this.#cancel();
    this.#cancel = null;
    this.#tcp.setRecovering(this, this.#link, false);
  }

  /** A one-way partition drops only payload, and a probe has none. */
  #isSilent(): boolean {
    const { from, isBlocked, to } = this.#link;
    return !this.#tcp.hasPower(to) || (isBlocked && this.#tcp.links.between(to, from).isBlocked);
  }
}

function probeLimit({ idleMs, intervalMs, probes, userTimeoutMs }: TcpTimeouts): number {
  return userTimeoutMs ? Math.max(1, Math.ceil((userTimeoutMs - idleMs) / intervalMs)) : probes;
}
