// Stores with the methods of a server's client.

import { DefiniteFailure, type MicroOperation } from "../../../cluster/server/server-client.ts";
import type { Row, RowStatement } from "../../../core/history/row-statements.ts";
import type { WatchListener, WatchResponse } from "../../../core/history/watch-stream.ts";
import type { Json } from "../../../core/values/json.ts";
import { START_BALANCE } from "../../../core/verdicts/accounts.ts";
import { invoke, Store } from "./store.ts";

export class Registers extends Store {
  values: Record<string, Json> = {};

  read(key: string) {
    return this.values[key] ?? null;
  }
  write(key: string, value: Json) {
    this.values[key] = value;
  }
  cas(key: string, from: Json, to: Json, createIfMissing: boolean) {
    const found = this.values[key];
    const matches = found === undefined ? createIfMissing : String(found) === String(from);
    if (matches) this.values[key] = to;
    return matches;
  }
  create(key: string, value: Json) {
    const isNew = !(key in this.values);
    this.values[key] ??= value;
    return isNew;
  }
  delete(key: string) {
    return key in this.values && delete this.values[key];
  }
  scan(prefix: string) {
    return Object.fromEntries(Object.entries(this.values).filter(([it]) => it.startsWith(prefix)));
  }
  readReplica(keys: readonly string[]) {
    return keys.map((key) => this.values[key] ?? null);
  }
}

export class Sets extends Store {
  sets: Record<string, readonly Json[]> = {};

  read(key: string) {
    return this.sets[key] ?? null;
  }
  add(key: string, element: Json) {
    this.sets[key] = [...new Set(this.sets[key]).add(element)];
  }
}

export class Counters extends Store {
  totals: Record<string, number> = {};

  read(key: string) {
    return this.totals[key] ?? null;
  }
  add(key: string, delta: number) {
    this.totals[key] = (this.totals[key] ?? 0) + delta;
  }
}

export class Ids extends Store {
  last = 0;

  generate() {
    return ++this.last;
  }
}

export class Queues extends Store {
  queues: Record<string, Json[]> = {};

  enqueue(key: string, element: Json) {
    this.queues[key] = [...(this.queues[key] ?? []), element];
  }
  dequeue(key: string) {
    return this.queues[key]?.shift() ?? null;
  }
}

export class LoggedQueues extends Store {
  logs: Record<string, readonly Json[]> = {};
  taken: Record<string, number> = {};

  enqueue(key: string, element: Json) {
    this.logs[key] = [...(this.logs[key] ?? []), element];
  }
  dequeue(key: string) {
    const at = this.taken[key] ?? 0;
    const element = this.logs[key]?.[at] ?? null;
    if (element !== null) this.taken[key] = at + 1;
    return element;
  }
  read_log({ key }: { key: string }) {
    return { value: this.logs[key] ?? [] };
  }
}

export class Locks extends Store {
  holders: Record<string, number> = {};
  lastToken = 0;

  acquire(lock: string) {
    if (lock in this.holders) return null;
    this.holders[lock] = ++this.lastToken;
    return { token: this.lastToken, leaseMs: 600_000 };
  }
  release(lock: string) {
    delete this.holders[lock];
  }
}

export class Revisions extends Store {
  changes: Record<string, readonly (readonly [number, Json])[]> = {};
  revision = 0;

  write(key: string, value: Json) {
    this.changes[key] = [...(this.changes[key] ?? []), [++this.revision, value]];
  }
  watch(key: string, after: number | null) {
    const all = this.changes[key] ?? [];
    return after === null ? all.slice(-1) : all.filter(([revision]) => revision > after);
  }
}

export class Streams extends Store {
  keys = new Set<string>();
  log: (readonly [number, string, string | null])[] = [];
  revision = 1;
  compacted = 0;

  writeBatch(batch: readonly (readonly [string, string | null])[]) {
    const missing = batch.flatMap(([key, it]) => (it === null && !this.keys.has(key) ? key : []));
    if (missing.length < batch.length) this.revision++;
    for (const [key, value] of batch.filter(([it]) => !missing.includes(it))) {
      if (value === null) this.keys.delete(key);
      else this.keys.add(key);
      this.log.push([this.revision, key, value?.trimEnd() ?? null]);
    }
    return { revision: this.revision, missing };
  }
  compact(revision: number) {
    this.compacted = Math.max(this.compacted, revision);
  }
  openWatchStream(listener: WatchListener) {
    const watches = new Map<number, { readonly prefix: string; next: number }>();
    return {
      watch: (id: number, prefix: string, from: number | null) => {
        watches.set(id, { prefix, next: from ?? this.revision + 1 });
        listener({ id, created: this.revision });
      },
      cancel: (id: number) => watches.delete(id),
      // Each poll calls this.
      setPaused: (paused: boolean) => {
        for (const [id, watch] of paused ? [] : watches) {
          listener({ id, ...this.notify(watch.prefix, watch.next) });
          if (watch.next < this.compacted) watches.delete(id);
          watch.next = Math.max(watch.next, this.revision + 1);
        }
      },
      close() {},
    };
  }
  /** The next response of a stream to one watch. */
  notify(prefix: string, next: number): Omit<WatchResponse, "id"> {
    if (next < this.compacted) return { compacted: this.compacted };
    const events = this.log.filter(([at, key]) => at >= next && key.startsWith(prefix));
    return events.length > 0 ? { events } : { progress: this.revision };
  }
}

export class Transactions extends Store {
  values: Record<string, Json> = {};

  txn(operations: readonly MicroOperation[]) {
    const values = { ...this.values };
    const results = operations.map(([f, key, value]) => {
      const found = values[String(key)] ?? null;
      if (f === "r") return [f, key, found];
      const balance = Number(found ?? START_BALANCE) + Number(value);
      if (f === "add" && balance < 0) throw new DefiniteFailure("overdrawn", { served: true });
      const appended = f === "append" ? [...((found ?? []) as Json[]), value] : value;
      values[String(key)] = f === "add" ? balance : appended;
      return [f, key, value];
    });
    this.values = values;
    return results;
  }
}

type Statement<Type> = Extract<RowStatement, { type: Type }>;

/** Each type of statement is a method, so that it gets its own wrong results. */
export class Tables extends Store {
  tables: Record<string, Map<number, Row>> = {};

  rows(statements: readonly RowStatement[]) {
    for (const it of statements)
      if (it.type === "insert" && it.rows.some(({ id }) => this.tables[it.table]?.has(id)))
        throw new DefiniteFailure("the id exists", { served: true });
    return statements.map((it) => (it.type === "pause" ? null : invoke(this, it.type, [it])));
  }
  create({ table }: Statement<"create">) {
    this.tables[table] = new Map();
  }
  drop({ table }: Statement<"drop">) {
    delete this.tables[table];
  }
  insert({ rows, table }: Statement<"insert">) {
    for (const row of rows) this.tables[table]?.set(row.id, row);
  }
  update({ row, table }: Statement<"update">) {
    return this.tables[table]?.has(row.id) && this.tables[table].set(row.id, row) ? 1 : 0;
  }
  delete({ ids, table }: Statement<"delete">) {
    return ids.filter((id) => this.tables[table]?.delete(id)).length;
  }
  read({ id, table }: Statement<"read">) {
    return [this.tables[table]?.get(id) ?? []].flat();
  }
  select({ group, table }: Statement<"select">) {
    return [...(this.tables[table]?.values() ?? [])].filter((it) => it.group === group);
  }
  scan({ table }: Statement<"scan">) {
    return [...(this.tables[table]?.values() ?? [])];
  }
}

export class Tasks extends Store {
  done: number[] = [];
  abandoned: number[] = [];

  submit(id: number) {
    (id % 5 === 0 ? this.abandoned : this.done).push(id);
  }
  finished() {
    return this.done;
  }
  deadLetters() {
    return this.abandoned;
  }
}

export class Stock extends Store {
  left: Record<number, number> = {};

  stock(item: number, capacity: number) {
    this.left[item] = capacity;
  }
  reserve(item: number) {
    const left = this.left[item] ?? 0;
    if (left > 0) this.left[item] = left - 1;
    return left > 0;
  }
}
