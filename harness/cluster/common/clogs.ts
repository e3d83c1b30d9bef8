import type { NodeId } from "../../core/ids.ts";
import type { Cancel } from "../../core/time/clock.ts";
import type { Clog, Verification } from "../cluster.ts";

/** The number of messages that a clogged link buffers. Further messages are lost. */
const MAX_BUFFERED = 200;

/** A directed link that can be clogged. The network checks `waiting` before it delivers a message. */
export interface Cloggable<T> {
  readonly from: NodeId;
  readonly to: NodeId;
  /** Buffered messages, in order. Null if the link is not clogged. */
  waiting: T[] | null;
}

export interface ClogsOptions<T, L extends Cloggable<T>> {
  readonly linkOf: (from: NodeId, to: NodeId) => L;
  readonly later: (delayMs: number, action: () => void) => Cancel;
  /** Called with the buffered messages when a link is unclogged. */
  readonly release: (link: L, waited: readonly T[]) => void;
}

/** Tracks the clogged links of a network and their buffered messages. */
export class Clogs<T, L extends Cloggable<T>> {
  readonly #options: ClogsOptions<T, L>;
  #timers: Cancel[] = [];
  /** The links from the last call of {@link Clogs.replace}. */
  #links: readonly L[] = [];
  /** The number of messages buffered on each link since the last call of {@link Clogs.replace}. */
  readonly #held = new Map<L, number>();

  constructor(options: ClogsOptions<T, L>) {
    this.#options = options;
  }

  /** Replaces all clogs and verifies those that start now. The evidence counts what the previous clogs buffered. */
  replace(clogs: readonly Clog[]): Verification {
    for (const cancel of this.#timers.splice(0)) cancel();
    for (const link of this.#links) this.#open(link);
    const waited = [...this.#held].map(([{ from, to }, count]) => [`${from}->${to}`, count]);
    this.#held.clear();
    const { linkOf } = this.#options;
    this.#links = clogs.map(({ from, to }) => linkOf(from, to));
    for (const { from, to, afterMs = 0, forMs } of clogs) {
      const link = linkOf(from, to);
      this.#after(afterMs, () => {
        link.waiting ??= [];
      });
      if (forMs !== undefined) this.#after(afterMs + forMs, () => this.#open(link));
    }
    const now = clogs.filter(({ afterMs = 0 }) => afterMs === 0);
    const clogged = now.filter(({ from, to }) => linkOf(from, to).waiting !== null);
    return {
      holds: clogged.length === now.length,
      evidence: {
        clogged: clogged.map(({ from, to }) => `${from}->${to}`),
        waited: Object.fromEntries(waited),
      },
    };
  }

  /** Buffers a message on a clogged link. Returns false if the buffer is full and the message is lost. */
  hold(link: L, message: T): boolean {
    if (link.waiting === null || link.waiting.length >= MAX_BUFFERED) return false;
    link.waiting.push(message);
    this.#held.set(link, (this.#held.get(link) ?? 0) + 1);
    return true;
  }

  /** Cancels all timers, so buffered messages are never delivered. */
  close(): void {
    for (const cancel of this.#timers.splice(0)) cancel();
  }

  #after(delayMs: number, action: () => void): void {
    if (delayMs === 0) action();
    else this.#timers.push(this.#options.later(delayMs, action));
  }

  #open(link: L): void {
    const { waiting } = link;
    if (waiting === null) return;
    link.waiting = null;
    this.#options.release(link, waiting);
  }
}
