import type { NodeId } from "../../../harness/core/ids.ts";
import type { Json } from "../../../harness/core/values/json.ts";
import type { Body } from "../../../harness/node/message.ts";
import type { Env, Request } from "../../../harness/node/program.ts";
import { HashRing } from "../../kit/building-blocks/hash-ring.ts";
import { isObject } from "../../kit/building-blocks/plain-object.ts";
import { requestName } from "../../kit/recent-requests.ts";
import type { MessageOf, Row, Send, Shard } from "./messages.ts";
import type { ShardedSetup } from "./settings.ts";
import { coverEverything } from "./shardings.ts";
import type { Store } from "./store.ts";

interface Find {
  readonly request: Request;
  readonly tag: string;
  readonly sinceMs: number;
  readonly shards: Shard[];
  readonly rows: Map<string, Row>;
}

/** An index that is partitioned by key, like the rows. A write touches one node, and a find must reach all shards. */
export class LocalIndex {
  readonly #env: Env;
  readonly #setup: ShardedSetup;
  readonly #store: Store;
  readonly #send: Send;
  readonly #finds = new Map<string, Find>();

  constructor(env: Env, setup: ShardedSetup, store: Store, send: Send) {
    this.#env = env;
    this.#setup = setup;
    this.#store = store;
    this.#send = send;
  }

  find(request: Request, tag: string): void {
    const id = requestName(request);
    const sinceMs = this.#env.clock.monotonic();
    this.#finds.set(id, { request, tag, sinceMs, shards: [], rows: new Map() });
    this.#scan(id, tag);
  }

  onScan(from: NodeId, { id, tag }: MessageOf<"scan">): void {
    const shards = [...this.#store.owned.values()];
    const rows = withTag(this.#store.rows, tag).filter((row) => this.#store.ownedAt(row.position));
    this.#send(from, { type: "scanned", id, shards, rows });
  }

  /** A response from every node is not enough, because a moving shard can be in none of them. */
  onScanned({ id, rows, shards }: MessageOf<"scanned">): void {
    const find = this.#finds.get(id);
    if (!find) return;
    find.shards.push(...shards);
    for (const row of rows) if (isNewer(row, find.rows)) find.rows.set(row.key, row);
    if (!coverEverything(find.shards)) return;
    this.#finds.delete(id);
    this.#env.reply(find.request, foundReply([...find.rows.values()]));
  }

  onTick(): void {
    const { bugs, settings } = this.#setup;
    for (const [id, { request, rows, sinceMs, tag }] of this.#finds) {
      if (this.#env.clock.monotonic() - sinceMs < settings.findTimeoutMs) {
        this.#scan(id, tag);
        continue;
      }
      this.#finds.delete(id);
      const refusal = { type: "error", code: 11, text: "some shards did not respond" };
      this.#env.reply(request, bugs.has("partial-find") ? foundReply([...rows.values()]) : refusal);
    }
  }

  #scan(id: string, tag: string): void {
    for (const node of [this.#env.self, ...this.#env.peers])
      this.#send(node, { type: "scan", id, tag });
  }
}

const VIRTUAL_NODES = 8;

/** An index that is partitioned by tag. A find reads one node, and a write reaches that node later. */
export class GlobalIndex {
  readonly #setup: ShardedSetup;
  readonly #store: Store;
  readonly #send: Send;
  readonly #ring: HashRing;
  /** By node and key, the rows that the node has not confirmed. */
  readonly #outboxes = new Map<NodeId, Map<string, Row>>();

  constructor(nodes: readonly NodeId[], setup: ShardedSetup, store: Store, send: Send) {
    this.#setup = setup;
    this.#store = store;
    this.#send = send;
    this.#ring = new HashRing(nodes, VIRTUAL_NODES);
  }

  nodeOf(tag: string): NodeId | undefined {
    return this.#ring.preferenceList(tag, 1)[0];
  }

  find(tag: string): Body {
    return foundReply(withTag(this.#store.entries, tag));
  }

  /** The nodes that must learn of a write: one adds an entry, and the others remove theirs. */
  nodesFor(value: Json, old: Row | undefined): readonly NodeId[] {
    const { bugs, settings } = this.#setup;
    const tag = settings.index === "global" ? tagOf(value) : undefined;
    const node = tag === undefined ? undefined : this.nodeOf(tag);
    const earlier = bugs.has("stale-index-entry") ? [] : (old?.indexedAt ?? []);
    return node === undefined || earlier.includes(node) ? earlier : [...earlier, node];
  }

  enqueue(row: Row): void {
    for (const node of row.indexedAt)
      this.#outboxes.set(node, (this.#outboxes.get(node) ?? new Map()).set(row.key, row));
  }

  /** Outboxes are not durable, so a node that starts sends all its rows again, including those on their way out. */
  onStart(): void {
    if (this.#setup.bugs.has("index-update-lost")) return;
    const { outgoing, rows } = this.#store;
    for (const row of [...outgoing.values()].flatMap((it) => it.rows)) this.enqueue(row);
    for (const row of rows.values()) this.enqueue(row);
  }

  /** The old owner's outbox may be lost, so the new owner sends the rows again. */
  onAdopted(shard: Shard): void {
    if (this.#setup.bugs.has("index-update-lost")) return;
    for (const row of this.#store.rowsOf(shard)) this.enqueue(row);
  }

  flush(): void {
    for (const [node, outbox] of this.#outboxes)
      if (outbox.size > 0) this.#send(node, { type: "index", rows: [...outbox.values()] });
    if (this.#setup.bugs.has("index-update-lost")) this.#outboxes.clear();
  }

  /** Updates can arrive out of order, for example from the old and the new owner of a shard. */
  onIndex(from: NodeId, rows: readonly Row[]): void {
    const newer = rows.filter((row) => isNewer(row, this.#store.entries));
    if (newer.length > 0) this.#store.log({ kind: "index", rows: newer });
    this.#send(from, { type: "indexed", rows });
  }

  onIndexed(from: NodeId, rows: readonly Row[]): void {
    const outbox = this.#outboxes.get(from);
    for (const { key, version } of rows)
      if (outbox?.get(key)?.version === version) outbox.delete(key);
  }
}

/** Both indexes are on the field `tag` of values that are objects. */
function tagOf(value: Json): string | undefined {
  const tag = isObject(value) ? (value as { readonly tag?: Json }).tag : undefined;
  return typeof tag === "string" ? tag : undefined;
}

function withTag(rows: ReadonlyMap<string, Row>, tag: string): readonly Row[] {
  return [...rows.values()].filter(({ value }) => tagOf(value) === tag);
}

function isNewer({ key, version }: Row, known: ReadonlyMap<string, Row>): boolean {
  return version > (known.get(key)?.version ?? 0);
}

function foundReply(rows: readonly Row[]): Body {
  return { type: "find_ok", rows: rows.map(({ key, value }) => [JSON.parse(key), value]) };
}
