import type { NodeId } from "../../../harness/core/ids.ts";
import { canonicalJson } from "../../../harness/core/values/json.ts";
import type { Body } from "../../../harness/node/message.ts";
import type {
  DiskContents,
  Env,
  NodeProgram,
  NodeView,
  Request,
  TimerName,
} from "../../../harness/node/program.ts";
import {
  countOf,
  covers,
  mergeVectors,
  type VersionVector,
  versionVectorSchema,
} from "../../kit/building-blocks/version-vector.ts";
import { DurableWrites, LAZY_SYNC_TIMER } from "../../kit/durable-writes.ts";
import { Peers } from "../../kit/peers.ts";
import { readRecords } from "../../kit/read-records.ts";
import { Data } from "./conflicts.ts";
import { Links } from "./links.ts";
import { type Message, messageSchema, type Write, writeSchema } from "./messages.ts";
import { Replica } from "./replica.ts";
import type { MultiLeaderSetup } from "./settings.ts";

const FILE = "writes";
const TOKEN_TIMER = "token";
/** A request that has waited this long for the writes in its session token is refused. */
const TOKEN_TIMEOUT_MS = 500;

interface Waiting {
  readonly request: Request;
  readonly token: VersionVector;
  readonly sinceMs: number;
}

/** A node that accepts writes without contacting other nodes, and replicates them in the background. */
export class MultiLeaderNode implements NodeProgram {
  /** These four are exposed for invariants. */
  readonly setup: MultiLeaderSetup;
  readonly data: Data;
  readonly replica: Replica;
  /** The durable writes, in order of arrival. */
  readonly log: Write[] = [];
  readonly #env: Env;
  readonly #durable: DurableWrites;
  readonly #links: Links;
  readonly #peers: Peers<Message>;
  #waiting: readonly Waiting[] = [];

  constructor(env: Env, setup: MultiLeaderSetup) {
    this.#env = env;
    this.setup = setup;
    this.data = new Data(env, setup);
    this.replica = new Replica(setup, (write) => this.data.apply(write));
    this.#durable = new DurableWrites(env, setup.bugs.has("ship-before-sync"));
    this.#links = new Links(env, setup, this.log);
    this.#peers = new Peers<Message>(env, messageSchema, {
      replicate: (from, { after, writes }) => this.#onReplicate(from, after, writes),
      resend: (from, { received }) => this.#links.onResend(from, received),
    });
  }

  onStart(recovered: DiskContents): void {
    const writes = readRecords("multi-leader", recovered, FILE, writeSchema);
    for (const write of writes) this.replica.receive(write);
    // After a process crash, the recovered records may not be synced yet.
    this.#durable.add();
    this.#durable.whenDurable(() => {
      for (const write of writes) this.log.push(write);
      this.#links.start();
    });
  }

  onMessage(from: NodeId, body: Body): void {
    this.#peers.receive(from, body);
  }

  onRequest(request: Request): void {
    const { conflict, delivery } = this.setup.settings;
    const { key, seen, type } = request.body;
    const update = conflict === "merge" ? "add" : "write";
    const token = versionVectorSchema.safeParse(delivery === "immediate" ? {} : (seen ?? {})).data;
    if (type !== "read" && type !== update) {
      const text = `multi-leader with conflict=${conflict} does not support '${type}' requests; use read or ${update}`;
      this.#refuse(request, 10, text);
    } else if (key === undefined || token === undefined) {
      this.#refuse(request, 12, `'${type}' needs a field 'key', and 'seen' must come from a reply`);
    } else {
      const sinceMs = this.#env.clock.monotonic();
      this.#waiting = [...this.#waiting, { request, token, sinceMs }];
      this.#serveWaiting();
    }
  }

  onTimer(name: TimerName): void {
    if (name === LAZY_SYNC_TIMER) this.#durable.onLazySyncTimer();
    else if (name === TOKEN_TIMER) this.#serveWaiting();
    else this.#links.onTimer(name);
  }

  inspect(): NodeView {
    const { applied, heldCount } = this.replica;
    return { role: "replica", leader: false, applied, held: heldCount };
  }

  #onReplicate(from: NodeId, after: VersionVector, writes: readonly Write[]): void {
    const { received } = this.replica;
    if (!covers(received, after)) {
      this.#peers.send(from, { type: "resend", received });
      return;
    }
    this.#store(writes.filter(({ count, origin }) => count > countOf(received, origin)));
    this.#serveWaiting();
  }

  /** Applies the writes at once. Nothing that depends on them leaves the node before they are durable. */
  #store(writes: readonly Write[]): void {
    if (writes.length === 0) return;
    for (const write of writes) {
      this.#env.disk.append(FILE, write);
      this.replica.receive(write);
    }
    this.#durable.add();
    this.#durable.whenDurable(() => {
      this.log.push(...writes);
      this.#links.onLogged(writes);
    });
  }

  #serveWaiting(): void {
    const nowMs = this.#env.clock.monotonic();
    this.#waiting = this.#waiting.filter(({ request, sinceMs, token }) => {
      if (covers(this.replica.applied, token)) this.#serve(request, token);
      else if (nowMs - sinceMs < TOKEN_TIMEOUT_MS) return true;
      else this.#refuse(request, 11, `${this.#env.self} lacks writes that this client has seen`);
      return false;
    });
    const [oldest] = this.#waiting;
    if (oldest)
      this.#env.setTimer(TOKEN_TIMER, Math.ceil(oldest.sinceMs + TOKEN_TIMEOUT_MS - nowMs));
  }

  #serve(request: Request, token: VersionVector): void {
    const { body } = request;
    const { self: origin } = this.#env;
    const key = canonicalJson(body.key ?? null);
    const respond = (reply: Body, observed: VersionVector): void => {
      const seen =
        this.setup.settings.delivery === "immediate" ? {} : { seen: mergeVectors(token, observed) };
      this.#durable.whenDurable(() => this.#env.reply(request, { ...reply, ...seen }));
    };
    if (body.type === "read") {
      const found = this.data.read(key);
      const missing = { type: "error", code: 20, text: "no such key" };
      const observed = this.setup.bugs.has("read-without-dependency")
        ? {}
        : this.replica.versionOf(key);
      respond(found ? { type: "read_ok", ...found } : missing, observed);
      return;
    }
    const prepared = this.data.prepare(key, body);
    if (prepared === null) {
      this.#refuse(request, 12, `a field of this '${body.type}' is missing or invalid`);
      return;
    }
    const { applied: causes, received } = this.replica;
    const count = countOf(received, origin) + 1;
    this.#store([{ origin, count, causes, key, change: prepared.change }]);
    respond({ type: `${body.type}_ok`, ...prepared.reply }, { [origin]: count });
  }

  #refuse(request: Request, code: number, text: string): void {
    this.#env.reply(request, { type: "error", code, text });
  }
}
