import type { ChildProcess } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { z } from "zod";
import { tryParseJson } from "../../core/values/json.ts";
import { eachLine } from "../../node/line-splitter.ts";
import { listAll, podsPath, withQuery } from "./api.ts";
import type { Kubectl } from "./kubectl.ts";
import { type Pod, podSchema } from "./pod.ts";

/** The server ends each watch after this long, which also ends a kubectl that has outlived Faultline. */
const WATCH_SECONDS = 60;
/** A watch that the server should have ended by now has lost its connection. */
const SILENT_MS = (WATCH_SECONDS + 10) * 1_000;
const FIRST_BACKOFF_MS = 100;
const LONGEST_BACKOFF_MS = 5_000;

const eventSchema = z.object({ type: z.enum(["ADDED", "MODIFIED", "DELETED"]), object: podSchema });

/**
 * The current state of the pods that match a selector. A watch can end at any time, or fail with status 410 when its
 * version has expired. In both cases the pods are listed again, so no final state is missed.
 */
export class PodWatch {
  readonly #kubectl: Kubectl;
  readonly #path: string;
  readonly #selector: string;
  readonly #listeners = new Set<() => void>();
  readonly #closed = new AbortController();
  #pods = new Map<string, Pod>();
  #child: ChildProcess | null = null;

  constructor(kubectl: Kubectl, namespace: string, selector: string) {
    this.#kubectl = kubectl;
    this.#path = podsPath(namespace);
    this.#selector = selector;
  }

  /** Resolves after the first list. @throws KubectlError. */
  async open(): Promise<void> {
    void this.#follow(await this.#list());
  }

  list(): readonly Pod[] {
    return [...this.#pods.values()];
  }

  get(uid: string): Pod | undefined {
    return this.#pods.get(uid);
  }

  onChange(listener: () => void): void {
    this.#listeners.add(listener);
  }

  /**
   * Calls `find` now and after each change, until it returns a value or throws.
   * @returns that value, or undefined after the timeout or when the watch is closed.
   */
  until<T>(find: () => T | undefined, timeoutMs?: number): Promise<T | undefined> {
    return new Promise((resolve, reject) => {
      const finish = (settle: () => void): void => {
        clearTimeout(timer);
        this.#listeners.delete(check);
        settle();
      };
      const check = (): void => {
        try {
          const found = find();
          if (found !== undefined || this.#closed.signal.aborted) finish(() => resolve(found));
        } catch (thrown) {
          finish(() => reject(thrown));
        }
      };
      const timer = timeoutMs && setTimeout(() => finish(() => resolve(undefined)), timeoutMs);
      this.#listeners.add(check);
      check();
    });
  }

  close(): void {
    this.#closed.abort();
    this.#child?.kill("SIGKILL");
    this.#notify();
  }

  async #list(): Promise<string> {
    const listed = await listAll(this.#kubectl, this.#path, this.#selector, podSchema);
    this.#pods = new Map(listed.items.map((pod) => [pod.metadata.uid, pod]));
    this.#notify();
    return listed.resourceVersion;
  }

  async #follow(first: string): Promise<void> {
    const { signal } = this.#closed;
    let version: string | null = first;
    for (let backoffMs = FIRST_BACKOFF_MS; !signal.aborted; ) {
      const startMs = performance.now();
      if (version !== null) await this.#watch(version);
      const hasLasted = performance.now() - startMs > LONGEST_BACKOFF_MS;
      backoffMs = hasLasted ? FIRST_BACKOFF_MS : Math.min(2 * backoffMs, LONGEST_BACKOFF_MS);
      await sleep(backoffMs, undefined, { signal }).catch(() => {});
      version = signal.aborted ? null : await this.#list().catch(() => null);
    }
  }

  #watch(resourceVersion: string): Promise<void> {
    const timeoutSeconds = `${WATCH_SECONDS}`;
    const query = { labelSelector: this.#selector, watch: "true", resourceVersion, timeoutSeconds };
    const child = this.#kubectl.spawn(["get", "--raw", withQuery(this.#path, query)]);
    this.#child = child;
    const timer = setTimeout(() => child.kill("SIGKILL"), SILENT_MS).unref();
    child.stderr.resume();
    eachLine(child.stdout, (line) => {
      // Undefined for an `ERROR` event, or a line that a broken connection has truncated.
      const event = eventSchema.safeParse(tryParseJson(line)).data;
      if (event === undefined) return void child.kill("SIGKILL");
      const { uid } = event.object.metadata;
      if (event.type === "DELETED") this.#pods.delete(uid);
      else this.#pods.set(uid, event.object);
      this.#notify();
    });
    return new Promise((resolve) => child.once("close", () => resolve(clearTimeout(timer))));
  }

  #notify(): void {
    for (const listener of [...this.#listeners]) listener();
  }
}
