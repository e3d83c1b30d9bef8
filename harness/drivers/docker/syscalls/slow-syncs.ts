import { setTimeout as sleep } from "node:timers/promises";
import { within } from "../../common/within.ts";
import type { Interceptor } from "./strace.ts";

/** Delays the syncs that the I/O agent holds. Unlike strace, this starts no container and slows no other call. */
export class SlowSyncs implements Interceptor {
  first: string | null = null;
  count = 0;
  readonly #delayMs: number;
  readonly #onDetach: () => Promise<unknown>;
  #onCall = (): void => {};
  readonly #called = new Promise<void>((resolve) => {
    this.#onCall = resolve;
  });
  readonly #waiting = new Set<AbortController>();

  constructor(delayMs: number, onDetach: () => Promise<unknown>) {
    this.#delayMs = delayMs;
    this.#onDetach = onDetach;
  }

  /** Resolves when the call may go on. */
  async delay(call: string): Promise<void> {
    this.first ??= call;
    this.count++;
    this.#onCall();
    const healed = new AbortController();
    this.#waiting.add(healed);
    await sleep(this.#delayMs, undefined, { signal: healed.signal, ref: false }).catch(() => {});
    this.#waiting.delete(healed);
  }

  untilTampered(timeoutMs: number): Promise<unknown> {
    return within(timeoutMs, this.#called, () => {});
  }

  async detach(): Promise<boolean> {
    for (const call of this.#waiting) call.abort();
    await this.#onDetach();
    return true;
  }
}
