import type { NodeId } from "../../../harness/core/ids.ts";
import type { Json } from "../../../harness/core/values/json.ts";
import type { Body } from "../../../harness/node/message.ts";
import type { Env, Request } from "../../../harness/node/program.ts";
import { RecentRequests, requestName } from "../../kit/recent-requests.ts";
import {
  comparePositions,
  type Position,
  readSchema,
  refusal,
  statementSchema,
} from "./messages.ts";
import type { Shared } from "./replication.ts";
import { waitsForAll } from "./settings.ts";

const REQUEST_TYPES = ["read", "write", "cas", "add", "randomize"];
/** A read that has waited this long is refused. */
const READ_TIMEOUT_MS = 500;

/** A request, and the node that has the client's connection. */
interface Call {
  readonly origin: NodeId;
  readonly request: Request;
}

interface PendingRead extends Call {
  readonly key: Json;
  readonly sinceMs: number;
  /** For a read of this node's own copy, the position to wait for. Null: the read must be up to date. */
  readonly token: Position | null;
  /** The members that have yet to confirm that the view is still current. */
  readonly unconfirmed: Set<NodeId>;
}

/** Routes client requests, and holds them until they can be answered. */
export class Clients {
  /** The network can duplicate a forwarded request. */
  readonly seen = new RecentRequests();
  readonly #env: Env;
  readonly #shared: Shared;
  readonly #reads = new Map<string, PendingRead>();
  /** By log index. */
  readonly #writes = new Map<number, Call>();

  constructor(env: Env, shared: Shared) {
    this.#env = env;
    this.#shared = shared;
  }

  /** Any node accepts a request, and forwards it like a proxy if another node has to serve it. */
  onRequest(request: Request): void {
    const { bugs, failover, replica, self, send, settings } = this.#shared;
    const { body, client, id } = request;
    const read = readSchema.safeParse(body).data;
    const [primary] = replica.view.members;
    const isCutOff =
      self === primary
        ? waitsForAll(settings) && !failover.hearsMajority()
        : !failover.isAlive(primary);
    if (!REQUEST_TYPES.includes(body.type)) {
      const text = `primary-backup does not support '${body.type}' requests; use one of: ${REQUEST_TYPES.join(", ")}`;
      this.#env.reply(request, refusal(10, text));
    } else if (!read && !statementSchema.safeParse(body).success) {
      this.#env.reply(request, refusal(12, `a field of this '${body.type}' is missing or invalid`));
    } else if (read && (read.local || settings.reads !== "primary")) {
      // Index 1: a node that has just restarted has not applied anything yet.
      const token = (settings.reads === "session" && read.seen) || { epoch: 0, index: 1 };
      this.#addRead({ origin: self, request }, token, []);
    } else if (isCutOff && !(read && bugs.has("read-without-confirmation"))) {
      this.#env.reply(request, refusal(11, `${self} is cut off from the primary or the majority`));
    } else
      send(read ? this.#reader() : primary, { type: "forward", request: { body, client, id } });
  }

  onForward(origin: NodeId, request: Request): void {
    const { bugs, replica, self, settings } = this.#shared;
    const { epoch, members } = replica.view;
    const call = { origin, request };
    const name = requestName(request);
    if (this.seen.isRepeated(name)) return;
    const statement = statementSchema.safeParse(request.body).data;
    if (self !== (statement ? members[0] : this.#reader())) {
      // Indefinite, because this can be the duplicate of a write that was executed.
      this.#respond(call, refusal(13, `the role of ${self} has changed`));
    } else if (statement) {
      const logged = settings.log === "row" ? replica.evaluate(statement) : statement;
      replica.put(replica.log.length + 1, { epoch, request: name, statement: logged });
      this.#writes.set(replica.log.length, call);
    } else {
      // A node can be replaced without knowing. Its successor is one of these members, and would not confirm.
      const confirms = waitsForAll(settings) && !bugs.has("read-without-confirmation");
      this.#addRead(call, null, confirms ? members.filter((node) => node !== self) : []);
    }
  }

  onConfirmed(from: NodeId, read: string): void {
    this.#reads.get(read)?.unconfirmed.delete(from);
  }

  readonly onResult = (position: Position, result: Body): void => {
    const call = this.#writes.get(position.index);
    if (call === undefined) return;
    this.#writes.delete(position.index);
    const type = result.type === "error" ? "error" : `${call.request.body.type}_ok`;
    const token = this.#shared.bugs.has("write-without-token") ? {} : { seen: position };
    this.#respond(call, { ...result, type, ...token });
  };

  /** @param isCurrent whether this node has applied everything that was committed before this view. */
  serveReads(isCurrent: boolean): void {
    const { bugs, replica } = this.#shared;
    const isReady = isCurrent || bugs.has("read-before-catch-up");
    for (const [name, read] of this.#reads) {
      const { key, token, unconfirmed } = read;
      const seen = replica.committed;
      if (token ? comparePositions(seen, token) < 0 : !isReady || unconfirmed.size > 0) continue;
      this.#reads.delete(name);
      this.#respond(read, { ...replica.read(key), seen });
    }
  }

  onTick(): void {
    const nowMs = this.#env.clock.monotonic();
    this.#refuseReads(({ sinceMs }) => nowMs - sinceMs >= READ_TIMEOUT_MS, "the read timed out");
    for (const read of this.#reads.values()) this.#askToConfirm(read);
  }

  onViewChange(): void {
    const { replica, self } = this.#shared;
    this.#refuseReads(({ token }) => token === null, "the view has changed");
    if (replica.view.members[0] === self) return;
    for (const call of this.#writes.values())
      this.#respond(call, refusal(13, `${self} is no longer the primary`));
    this.#writes.clear();
  }

  #reader(): NodeId {
    const { members } = this.#shared.replica.view;
    return (this.#shared.settings.mode === "chain" && members.at(-1)) || members[0];
  }

  #addRead(call: Call, token: Position | null, confirmers: readonly NodeId[]): void {
    const { key = null } = call.request.body;
    const sinceMs = this.#env.clock.monotonic();
    const read = { ...call, key, token, sinceMs, unconfirmed: new Set(confirmers) };
    this.#reads.set(requestName(call.request), read);
    this.#askToConfirm(read);
  }

  #askToConfirm({ request, unconfirmed }: PendingRead): void {
    const { replica, send } = this.#shared;
    for (const node of unconfirmed)
      send(node, { type: "confirm", view: replica.view, read: requestName(request) });
  }

  #refuseReads(applies: (read: PendingRead) => boolean, why: string): void {
    for (const [name, read] of this.#reads) {
      if (!applies(read)) continue;
      this.#reads.delete(name);
      this.#respond(read, refusal(11, why));
    }
  }

  #respond({ origin, request: { body, client, id } }: Call, reply: Body): void {
    this.#shared.send(origin, { type: "respond", request: { body, client, id }, reply });
  }
}
