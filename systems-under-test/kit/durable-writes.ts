import type { Env } from "../../harness/node/program.ts";

export const LAZY_SYNC_TIMER = "lazy-sync";
const LAZY_SYNC_MS = 300;

interface SyncObserver {
  onSyncStarted(): void;
  /** Called before the callbacks that waited for the sync. */
  onSynced(): void;
}

/**
 * Tracks which writes are durable, with group commit: at most one sync runs at a time, and the next sync covers all
 * writes made in the meantime.
 */
export class DurableWrites {
  readonly #env: Env;
  readonly #lazy: boolean;
  readonly #observer: SyncObserver | undefined;
  /** The number of writes so far. The first `#durable` of them are durable. */
  #version = 0;
  #durable = 0;
  #waiting: { readonly version: number; readonly run: () => void }[] = [];
  #syncing = false;
  #timerSet = false;

  /** @param lazy run callbacks immediately and sync only every 300 ms, for bugs such as `ack-before-sync`. */
  constructor(env: Env, lazy: boolean, observer?: SyncObserver) {
    this.#env = env;
    this.#lazy = lazy;
    this.#observer = observer;
  }

  /** The number of writes so far. */
  get version(): number {
    return this.#version;
  }

  /** The number of writes, counted from the first, that are durable. */
  get durableVersion(): number {
    return this.#durable;
  }

  /** Records that a write was made. */
  add(): void {
    this.#version++;
  }

  /** Calls `run` once all earlier writes are durable, or immediately if they already are. */
  whenDurable(run: () => void): void {
    if (this.#durable === this.#version) {
      run();
    } else if (this.#lazy) {
      this.syncLater();
      run();
    } else {
      this.#waiting.push({ version: this.#version, run });
      this.#sync();
    }
  }

  /** Handles {@link LAZY_SYNC_TIMER}. */
  onLazySyncTimer(): void {
    this.#timerSet = false;
    this.#sync();
  }

  /** Starts a sync within 300 ms. */
  syncLater(): void {
    if (this.#timerSet) return;
    this.#timerSet = true;
    this.#env.setTimer(LAZY_SYNC_TIMER, LAZY_SYNC_MS);
  }

  #sync(): void {
    if (this.#syncing) return;
    this.#syncing = true;
    const version = this.#version;
    this.#observer?.onSyncStarted();
    this.#env.disk.sync(() => this.#onSynced(version));
  }

  #onSynced(version: number): void {
    this.#syncing = false;
    this.#durable = version;
    this.#observer?.onSynced();
    const due = this.#waiting.filter((waiter) => waiter.version <= version);
    this.#waiting = this.#waiting.filter((waiter) => waiter.version > version);
    for (const { run } of due) run();
    if (this.#waiting.length > 0) this.#sync();
  }
}
