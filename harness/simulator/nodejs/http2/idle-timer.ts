import type { EventEmitter } from "node:events";

/** Emits `timeout` on a session or a stream that has been idle. */
export class IdleTimer {
  readonly #owner: EventEmitter;
  #timer: NodeJS.Timeout | undefined;

  constructor(owner: EventEmitter) {
    this.#owner = owner;
  }

  /** @param ms 0 turns the timer off. */
  set(ms: number, onTimeout?: () => void): void {
    clearTimeout(this.#timer);
    this.#timer = ms > 0 ? setTimeout(() => this.#owner.emit("timeout"), ms).unref() : undefined;
    if (onTimeout) this.#owner[ms > 0 ? "once" : "off"]("timeout", onTimeout);
  }

  refresh(): void {
    this.#timer?.refresh();
  }
}
