import { drawBelow, logUniform, random } from "../../core/random.ts";
import type { Segment } from "../engine/incarnation.ts";
import type { Link } from "./links.ts";
import type { Tcp } from "./tcp.ts";

const US_PER_MS = 1_000;
/** The waits of Linux 6.5 for an answer to a SYN. After the last, 131 s in all, the connect fails. */
const SYN_WAITS_MS = [1, 1, 1, 1, 1, 2, 4, 8, 16, 32, 64].map((seconds) => seconds * 1_000);
const MAX_WAIT_MS = 120_000;
/** The waits for an acknowledgment: a loss probe, and then timeouts that double up to two minutes. 15 minutes in all. */
const DATA_WAITS_MS = [
  204,
  ...Array.from({ length: 16 }, (_, n) => Math.min(204 * 2 ** n, MAX_WAIT_MS)),
];
/** The kernel's timers are coarse, and expire a few percent late. */
const LATE_PERMILLE = { least: 10, spread: 35 } as const;

/**
 * `refusal` is the reset that answers a SYN or data. The peer would retransmit until it got one, which comes to the same
 * as retransmitting the refusal. A `reset` is sent only once.
 */
export type Control = "syn" | "accept" | "fin" | "reset" | "refusal";

export interface Chunk {
  readonly data: Buffer;
  /** Set on the last chunk of a segment. */
  readonly segment: Segment | null;
  readonly onRead?: () => void;
}

export type Packet = {
  readonly dueUs: number;
  /** The number of the event that sent it. */
  readonly sentIn: number;
} & ({ readonly kind: Control } | ({ readonly kind: "data" } & Chunk));

export interface Sender {
  /** The packets have arrived together, in this order. */
  onArrived(packets: readonly Packet[]): void;
  /** These packets and all after them will never arrive. */
  onDiscarded(packets: readonly Packet[]): void;
  /** The first packet was retransmitted for too long. */
  onTimeout(): void;
  isOpen(): boolean;
  /** How long a packet may be retransmitted. Infinite if only the number of attempts is limited. */
  userTimeoutMs(): number;
}

/** A wait of the kernel, made late by an amount that the seed decides. */
export function kernelWaitUs(link: Link, nowUs: number, waitMs: number): number {
  const late = LATE_PERMILLE.least + drawBelow(link.seed, -nowUs, LATE_PERMILLE.spread);
  return waitMs * (US_PER_MS + late);
}

/** How many of the packets come before the first whose data starts after this many bytes. */
export function countWithin(packets: readonly (Chunk | Packet)[], bytes: number): number {
  let start = 0;
  for (const [at, packet] of packets.entries()) {
    if (!("data" in packet)) continue;
    if (start >= bytes) return at;
    start += packet.data.length;
  }
  return packets.length;
}

/** The packets that one end has sent and that have not arrived. Only the first has an event, which keeps them in order. */
export class SendQueue {
  readonly #tcp: Tcp;
  readonly #link: Link;
  readonly #sender: Sender;
  #packets: Packet[] = [];
  /** How often the first packet has been lost. */
  #losses = 0;
  /** For how long it has been retransmitted. */
  #waitedMs = 0;

  constructor(tcp: Tcp, link: Link, sender: Sender) {
    this.#tcp = tcp;
    this.#link = link;
    this.#sender = sender;
  }

  get isEmpty(): boolean {
    return this.#packets.length === 0;
  }

  push(packet: Packet): void {
    if (this.#packets.push(packet) === 1) this.#post(packet, packet.dueUs);
  }

  discard(): void {
    this.#resetLosses();
    this.#sender.onDiscarded(this.#packets.splice(0));
  }

  /** Discards the data that starts after this many bytes, and all that follows it. */
  truncate(bytes: number): void {
    const kept = bytes < 0 ? 0 : countWithin(this.#packets, bytes);
    if (kept === 0) this.#resetLosses();
    this.#sender.onDiscarded(this.#packets.splice(kept));
  }

  /** Lets the packets that a partition has held back arrive before their next retransmission, if it has healed. */
  release(place: number): void {
    const [[first], { world }] = [this.#packets, this.#tcp.options];
    if (first === undefined || this.#link.isBlocked) return;
    const stream = random(this.#link.seed, world.nowUs, place);
    const { fastestReleaseUs, releaseSpreadUs } = this.#tcp.links.policy;
    const delayUs = logUniform(stream, fastestReleaseUs, fastestReleaseUs + releaseSpreadUs);
    world.after(delayUs, this.#link.label, () => {
      if (this.#packets[0] === first && !this.#isAbandoned(first) && !this.#isLost(first))
        this.#deliver();
    });
  }

  #resetLosses(): void {
    if (this.#losses > 0) this.#tcp.setRecovering(this, this.#link, false);
    this.#losses = this.#waitedMs = 0;
  }

  #post(packet: Packet, dueUs: number): void {
    this.#tcp.options.world.post(dueUs, this.#link.label, this.#arrive, packet);
  }

  readonly #arrive = (first: Packet): void => {
    if (this.#packets[0] !== first) return;
    const waitMs = this.#nextWaitMs(first);
    if (this.#isAbandoned(first)) this.discard();
    else if (waitMs <= 0) this.#sender.onTimeout();
    else if (this.#isLost(first)) this.#retransmit(first, waitMs);
    else this.#deliver();
  };

  /** Packets that were waiting behind the first arrive with it, so separate writes can be read as one chunk. */
  #deliver(): void {
    const packets = this.#packets;
    const { nowUs } = this.#tcp.options.world;
    const next = packets.findIndex(({ dueUs }) => dueUs > nowUs);
    const arrived = packets.splice(0, next === -1 ? packets.length : next);
    this.#resetLosses();
    if (packets[0]) this.#post(packets[0], packets[0].dueUs);
    this.#sender.onArrived(arrived);
  }

  /** Zero once the kernel gives up. */
  #nextWaitMs({ kind }: Packet): number {
    const waitsMs = kind === "syn" || kind === "accept" ? SYN_WAITS_MS : DATA_WAITS_MS;
    const leftMs = this.#sender.userTimeoutMs() - this.#waitedMs;
    return Math.min(waitsMs[this.#losses] ?? (Number.isFinite(leftMs) ? MAX_WAIT_MS : 0), leftMs);
  }

  /** An answer to the peer survives a power loss, because the peer would otherwise wait for it without retransmitting. */
  #isAbandoned({ kind, sentIn }: Packet): boolean {
    if (kind === "accept" || kind === "refusal") return false;
    if (kind === "syn" && this.#losses > 0 && !this.#sender.isOpen()) return true;
    return this.#tcp.hasLostPowerSince(this.#link.from, sentIn);
  }

  #isLost({ kind }: Packet): boolean {
    const { links } = this.#tcp;
    const { from, isBlocked, to } = this.#link;
    const isDropped = isBlocked || (kind === "syn" && links.between(to, from).isBlocked);
    if (isDropped) links.heldPackets++;
    return isDropped || !this.#tcp.hasPower(to);
  }

  #retransmit(first: Packet, waitMs: number): void {
    const { nowUs } = this.#tcp.options.world;
    this.#losses++;
    this.#waitedMs += waitMs;
    this.#tcp.setRecovering(this, this.#link, true);
    if (this.#packets.at(-1)?.kind === "reset") this.discard();
    else this.#post(first, nowUs + kernelWaitUs(this.#link, nowUs, waitMs));
  }
}
