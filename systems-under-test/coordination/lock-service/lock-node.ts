import type { NodeId } from "../../../harness/core/ids.ts";
import type { Body } from "../../../harness/node/message.ts";
import type {
  DiskContents,
  Env,
  NodeProgram,
  NodeView,
  Request,
  TimerName,
} from "../../../harness/node/program.ts";
import { type LockSetup, LockTable } from "./lock-table.ts";
import { Redlock } from "./redlock.ts";

/** Each of two millisecond clocks can be off by up to 1 ms, and one can run up to 1% faster. */
const RESOLUTION_MS = 2;
const MAX_DRIFT = 0.01;

/** A lock server. The first node grants all locks, except with `kind=redlock`, where a majority grants them. */
export class LockNode implements NodeProgram {
  readonly #env: Env;
  readonly #setup: LockSetup;
  readonly #home: NodeId;
  /** How long a client can rely on its lock, measured from when it sent the request. */
  readonly #validityMs: number;
  #table: LockTable | null = null;
  #redlock: Redlock | null = null;

  constructor(env: Env, setup: LockSetup) {
    const { leaseMs } = setup.settings;
    this.#env = env;
    this.#setup = setup;
    this.#home = [env.self, ...env.peers].sort()[0] as NodeId;
    this.#validityMs = Math.floor(leaseMs * (1 - MAX_DRIFT)) - RESOLUTION_MS;
  }

  /** Exposed for invariants. Null until the node has started. */
  get table(): LockTable | null {
    return this.#table;
  }

  onStart(recovered: DiskContents): void {
    const isForgetful = this.#setup.bugs.has("locks-lost-on-restart");
    const table = new LockTable(this.#env, this.#setup, isForgetful ? new Map() : recovered);
    this.#table = table;
    if (this.#setup.settings.kind === "redlock")
      this.#redlock = new Redlock(this.#env, this.#setup, table, this.#validityMs);
  }

  onMessage(from: NodeId, body: Body): void {
    this.#redlock?.peers.receive(from, body);
  }

  onTimer(name: TimerName): void {
    this.#redlock?.onTimer(name);
  }

  onRequest(request: Request): void {
    const { type } = request.body;
    if (type !== "acquire" && type !== "release") {
      const text = `lock-service does not support '${type}' requests; use acquire or release`;
      this.#env.reply(request, { type: "error", code: 10, text });
    } else if (this.#redlock !== null) {
      this.#redlock[type](request);
    } else if (this.#home !== this.#env.self) {
      const text = `locks are granted by ${this.#home}`;
      this.#env.reply(request, { type: "error", code: 11, text, leader: this.#home });
    } else if (type === "acquire") this.#acquire(request);
    else this.#release(request);
  }

  inspect(): NodeView {
    const isHome = this.#redlock === null && this.#home === this.#env.self;
    return { role: isHome ? "keeper" : "node", leader: isHome };
  }

  #acquire(request: Request): void {
    const { kind } = this.#setup.settings;
    this.#table?.take(request.body.key ?? null, request, (token) => {
      if (token === null) {
        const text = "another client holds this lock";
        this.#env.reply(request, { type: "error", code: 22, text });
        return;
      }
      const fence = kind === "lease" ? {} : { token };
      const lease = kind === "optimistic" ? {} : { lease_ms: this.#validityMs };
      this.#env.reply(request, { type: "acquire_ok", ...fence, ...lease });
    });
  }

  #release(request: Request): void {
    this.#table?.release(request.body.key ?? null, request, (wasHeld) => {
      const text = "this client no longer holds the lock";
      const refusal: Body = { type: "error", code: 22, text };
      this.#env.reply(request, wasHeld ? { type: "release_ok" } : refusal);
    });
  }
}
