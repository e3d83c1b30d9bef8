import type { NodeId } from "../../../harness/core/ids.ts";
import { canonicalJson, type Json } from "../../../harness/core/values/json.ts";
import { type Body, errorReply } from "../../../harness/node/message.ts";
import type {
  DiskContents,
  Env,
  NodeProgram,
  NodeView,
  Request,
  TimerName,
} from "../../../harness/node/program.ts";
import { commandOf } from "../../kit/building-blocks/key-value/requests.ts";
import { Peers } from "../../kit/peers.ts";
import { Balancer } from "./balancer.ts";
import { GlobalIndex, LocalIndex } from "./indexes.ts";
import { type Message, messageSchema, type Row, type Send } from "./messages.ts";
import type { ShardedSetup } from "./settings.ts";
import { SHARDINGS } from "./shardings.ts";
import { Store } from "./store.ts";

const TICK_TIMER = "tick";
const TICK_MS = 100;
const INDEX_TIMER = "index";

/** A node that serves the shards that it owns, and redirects requests for other shards. */
export class ShardedNode implements NodeProgram {
  /** These two are exposed for invariants. */
  readonly store: Store;
  readonly acknowledged: Row[] = [];
  readonly #env: Env;
  readonly #setup: ShardedSetup;
  readonly #nodes: readonly NodeId[];
  /** The only node that knows where all shards are. Undefined: every node does. */
  readonly #directory: NodeId | undefined;
  readonly #balancer: Balancer;
  readonly #local: LocalIndex;
  readonly #global: GlobalIndex;
  readonly #peers: Peers<Message>;
  readonly #send: Send = (to, message) =>
    this.store.whenDurable(() => this.#peers.send(to, message));

  constructor(env: Env, setup: ShardedSetup) {
    this.#env = env;
    this.#setup = setup;
    this.#nodes = [env.self, ...env.peers].sort();
    this.#directory = setup.settings.sharding === "directory" ? this.#nodes[0] : undefined;
    this.store = new Store(env, setup);
    this.#balancer = new Balancer(env, setup, this.store, this.#send);
    this.#local = new LocalIndex(env, setup, this.store, this.#send);
    this.#global = new GlobalIndex(this.#nodes, setup, this.store, this.#send);
    this.#peers = new Peers<Message>(env, messageSchema, {
      gossip: (from, { load, shards }) => {
        for (const shard of shards) this.store.learn(shard);
        this.#balancer.onLoadOf(from, load);
      },
      copy: (from, copy) => this.#balancer.onCopy(from, copy),
      copied: (_, { id }) => this.#balancer.onCopied(id),
      handoff: (from, handoff) => {
        if (!this.#balancer.onHandoff(from, handoff)) return;
        this.#global.onAdopted(handoff.shard);
        for (const peer of env.peers) this.#gossipTo(peer);
      },
      adopted: (_, { id }) => this.#balancer.onAdopted(id),
      scan: (from, scan) => this.#local.onScan(from, scan),
      scanned: (_, scanned) => this.#local.onScanned(scanned),
      index: (from, { rows }) => this.#global.onIndex(from, rows),
      indexed: (from, { rows }) => this.#global.onIndexed(from, rows),
    });
  }

  onStart(recovered: DiskContents): void {
    this.store.recover(recovered, this.#nodes);
    this.#global.onStart();
    this.#env.setTimer(TICK_TIMER, this.#env.random.between(1, TICK_MS));
    if (this.#setup.settings.index === "global") this.onTimer(INDEX_TIMER);
  }

  onMessage(from: NodeId, body: Body): void {
    this.#peers.receive(from, body);
  }

  onRequest(request: Request): void {
    if (request.body.type === "find") {
      this.#find(request);
      return;
    }
    const command = commandOf(request, "sharded-kv", ["find"]);
    this.#reply(request, "refused" in command ? command.refused : this.#execute(request.body));
  }

  onTimer(name: TimerName): void {
    if (name === INDEX_TIMER) {
      this.#global.flush();
      this.#env.setTimer(INDEX_TIMER, this.#setup.settings.lagMs);
      return;
    }
    const { peers, random } = this.#env;
    this.#balancer.onTick();
    this.#local.onTick();
    if (peers.length > 0) this.#gossipTo(random.pick(peers));
    this.#env.setTimer(TICK_TIMER, TICK_MS);
  }

  inspect(): NodeView {
    const role = this.#directory === this.#env.self ? "directory" : "server";
    return { role, leader: false, shards: this.store.owned.size };
  }

  #execute(body: Body): Body {
    const sharding = SHARDINGS[this.#setup.settings.sharding];
    const position = sharding.positionOf(body.key ?? null);
    const key = canonicalJson(body.key ?? null);
    if (position === null)
      return errorReply(12, `sharding=range needs keys that are integers from 0, but got ${key}`);
    const owned = this.store.ownedAt(position);
    const row = this.store.rows.get(key);
    if (!owned) {
      if (row && body.type === "read" && this.#setup.bugs.has("read-after-move"))
        return { type: "read_ok", value: row.value };
      const mustAsk = this.#directory !== undefined && this.#directory !== this.#env.self;
      return this.#redirect(mustAsk ? this.#directory : this.store.ownerAt(position));
    }
    this.#balancer.onServed(owned, position);
    const shard = sharding.nameOf(owned, key);
    const isCas = body.type === "cas";
    const creates = body.type === "write" || (isCas && body.create_if_not_exists === true);
    if (!row && !creates) return { ...errorReply(20, "no such key"), shard };
    if (row && body.type === "read") return { type: "read_ok", value: row.value, shard };
    if (row && isCas && canonicalJson(row.value) !== canonicalJson(body.from ?? null))
      return { ...errorReply(22, "the key has another value"), observed: row.value, shard };
    this.#write(key, position, (isCas ? body.to : body.value) ?? null);
    return { type: `${body.type}_ok`, shard };
  }

  #write(key: string, position: number, value: Json): void {
    const old = this.store.rows.get(key);
    const indexedAt = this.#global.nodesFor(value, old);
    const row = { key, position, value, version: (old?.version ?? 0) + 1, indexedAt };
    this.store.log({ kind: "write", rows: [row] });
    this.#global.enqueue(row);
    this.store.whenDurable(() => this.acknowledged.push(row));
  }

  #find(request: Request): void {
    const { tag } = request.body;
    if (typeof tag !== "string") {
      this.#reply(request, errorReply(12, "'find' needs a field 'tag' that is a string"));
    } else if (this.#setup.settings.index === "local") {
      this.#local.find(request, tag);
    } else {
      const node = this.#global.nodeOf(tag);
      this.#reply(request, node === this.#env.self ? this.#global.find(tag) : this.#redirect(node));
    }
  }

  /** Clients follow the field `leader`, as they do for a Raft follower. */
  #redirect(node: NodeId | undefined): Body {
    if (node === undefined || node === this.#env.self) return errorReply(11, "the shard is moving");
    return { ...errorReply(11, `wrong node; ask ${node}`), leader: node };
  }

  #gossipTo(peer: NodeId): void {
    const needsMap = this.#directory === undefined || this.#directory === peer;
    const shards = needsMap ? [...this.store.map.values()] : [];
    this.#send(peer, { type: "gossip", load: this.#balancer.load, shards });
  }

  #reply(request: Request, body: Body): void {
    this.store.whenDurable(() => this.#env.reply(request, body));
  }
}
