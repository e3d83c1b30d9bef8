import { z } from "zod";
import { canonicalJson, type Json } from "../../../harness/core/values/json.ts";
import type { DiskContents, Env } from "../../../harness/node/program.ts";
import type { Setup } from "../../kit/program-system.ts";
import { readRecords } from "../../kit/read-records.ts";
import type { LockBug } from "./bugs.ts";
import type { LockSettings } from "./settings.ts";

const FILE = "locks";

export type LockSetup = Setup<LockSettings, LockBug>;

/** Identifies a request. Clients use increasing IDs, so a delayed duplicate can be recognized. */
export interface Requester {
  readonly client: string;
  readonly id: number;
}

const lockSchema = z.object({
  name: z.string(),
  client: z.string(),
  id: z.number(),
  token: z.number(),
  /** On this node's wall clock, as in Redis, because a lease must survive a restart. */
  expiresAtMs: z.number(),
});
export type Lock = Readonly<z.infer<typeof lockSchema>>;

const recordSchema = z.union([lockSchema, z.object({ token: z.number() })]);

/** The durable table of the locks that one node has granted. */
export class LockTable {
  readonly #env: Env;
  readonly #setup: LockSetup;
  readonly #locks = new Map<string, Lock>();
  /** Exposed for invariants: the last granted lock with its grant time, and the last released lock. */
  given: { readonly lock: Lock; readonly atMs: number } | null = null;
  returned: Lock | null = null;
  #token = 0;

  constructor(env: Env, setup: LockSetup, recovered: DiskContents) {
    this.#env = env;
    this.#setup = setup;
    for (const record of readRecords("lock-service", recovered, FILE, recordSchema))
      if ("name" in record) this.#locks.set(record.name, record);
      else if (!setup.bugs.has("token-not-persisted")) this.#token = record.token;
  }

  /**
   * Grants the lock unless another request holds it.
   * @param done receives the token once the grant is durable, or null if the lock is held.
   */
  take(key: Json, { client, id }: Requester, done: (token: number | null) => void): void {
    const name = canonicalJson(key);
    const holder = this.#holderOf(name);
    const isDuplicate = holder?.client === client && holder.id === id;
    if (holder !== null && !isDuplicate) {
      done(null);
      return;
    }
    const { bugs, settings } = this.#setup;
    const nowMs = this.#env.clock.realtime();
    if (!isDuplicate) this.#token++;
    const token = bugs.has("token-from-clock") ? nowMs : this.#token;
    const lock = { name, client, id, token, expiresAtMs: nowMs + settings.leaseMs };
    this.#locks.set(name, lock);
    this.#save(bugs.has("grant-before-sync"), () => {
      if (this.#locks.get(name) === lock) this.given = { lock, atMs: nowMs };
      done(token);
    });
  }

  get kind(): LockSettings["kind"] {
    return this.#setup.settings.kind;
  }

  /** Releases a lock. `done` receives whether this client was still its latest holder. */
  release(key: Json, { client, id }: Requester, done: (wasHeld: boolean) => void): void {
    const name = canonicalJson(key);
    const lock = this.#locks.get(name);
    const isTheirs = lock !== undefined && lock.client === client && lock.id < id;
    if (!isTheirs && !this.#setup.bugs.has("release-without-owner-check")) {
      done(false);
      return;
    }
    if (isTheirs) this.returned = lock;
    this.#locks.delete(name);
    this.#save(false, () => done(isTheirs));
  }

  /** The current holder. Optimistic locks never block, so they have none. */
  #holderOf(name: string): Lock | null {
    const lock = this.#locks.get(name);
    const isHeld =
      lock !== undefined &&
      this.#setup.settings.kind !== "optimistic" &&
      this.#env.clock.realtime() < lock.expiresAtMs;
    return isHeld ? lock : null;
  }

  #save(skipsSyncWait: boolean, then: () => void): void {
    const { disk } = this.#env;
    disk.overwrite(FILE, [{ token: this.#token }, ...this.#locks.values()]);
    if (skipsSyncWait) then();
    disk.sync(skipsSyncWait ? () => {} : then);
  }
}
