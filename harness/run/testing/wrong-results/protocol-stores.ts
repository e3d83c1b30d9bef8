// Stores for the workloads that only nodes of Maelstrom's protocol can serve.

import type { Json } from "../../../core/values/json.ts";
import { type Caller, errorOf, ProtocolStore } from "./store.ts";

const [MISSING, EXISTS, CONFLICT] = [20, 21, 22];

export class Echo extends ProtocolStore {
  echo({ echo }: { echo: Json }) {
    return { echo };
  }
}

export class Broadcast extends ProtocolStore {
  messages = new Set<Json>();

  broadcast({ message }: { message: Json }) {
    this.messages.add(message);
  }
  read() {
    return { messages: [...this.messages] };
  }
}

export class Election extends ProtocolStore {
  leader() {
    const term = 1 + Math.min(3, Math.floor(this.caller.nowMs / 500));
    return { leader: `n${1 + (term % 3)}`, term };
  }
}

export class Siblings extends ProtocolStore {
  values: Record<string, readonly number[]> = {};

  read({ key }: { key: string }) {
    return { values: this.values[key] ?? [], context: (this.values[key] ?? []).join() };
  }
  write({ context, key, value }: { context: string | null; key: string; value: number }) {
    const seen = String(context ?? "").split(",");
    this.values[key] = [...(this.values[key] ?? []).filter((it) => !seen.includes(`${it}`)), value];
    return { context: `${value}` };
  }
}

export class ObservedSets extends ProtocolStore {
  adds: Record<string, readonly (readonly [element: Json, at: number])[]> = {};
  count = 0;

  read({ key }: { key: string }) {
    return { value: [...new Set(this.adds[key]?.map(([it]) => it))], context: this.count };
  }
  add({ element, key }: { element: Json; key: string }) {
    this.adds[key] = [...(this.adds[key] ?? []), [element, ++this.count]];
  }
  remove({ context = this.count, element, key }: { context?: number; element: Json; key: string }) {
    this.adds[key] = this.adds[key]?.filter(([it, at]) => it !== element || at > context) ?? [];
  }
}

export class Texts extends ProtocolStore {
  texts: Record<string, readonly number[]> = {};

  read({ key }: { key: string }) {
    return { value: this.texts[key] ?? [] };
  }
  insert({ character, key, position }: { character: number; key: string; position: number }) {
    this.texts[key] = (this.texts[key] ?? []).toSpliced(position, 0, character);
    return { value: this.texts[key] };
  }
  delete({ character, key }: { character: number; key: string }) {
    const before = this.texts[key] ?? [];
    this.texts[key] = before.filter((it) => it !== character);
    return { found: before.includes(character), value: this.texts[key] };
  }
}

export class RandomValues extends ProtocolStore {
  values: Record<string, number> = {};

  read({ key }: { key: string }) {
    return key in this.values ? { value: this.values[key] } : errorOf(MISSING);
  }
  randomize({ key }: { key: string }) {
    this.values[key] = Math.floor(this.caller.nowMs * 7_919) % 1_000_003;
    return { value: this.values[key] };
  }
}

export class Index extends ProtocolStore {
  rows = new Map<number, { readonly tag: string }>();

  read({ key }: { key: number }) {
    return this.rows.has(key) ? { value: this.rows.get(key) } : errorOf(MISSING);
  }
  write({ key, value }: { key: number; value: { tag: string } }) {
    this.rows.set(key, value);
  }
  find({ tag }: { tag: string }) {
    return { rows: [...this.rows].filter(([, it]) => it.tag === tag) };
  }
}

const [VISIBILITY_MS, MAX_DELIVERIES] = [300, 3];

interface Job {
  readonly key: string;
  readonly job: number;
  deliveries: number;
  hiddenUntilMs: number;
}

export class Jobs extends ProtocolStore {
  jobs: Job[] = [];

  submit({ job, key }: Job) {
    this.jobs.push({ key, job, deliveries: 0, hiddenUntilMs: 0 });
  }
  receive({ key }: Job) {
    const [next] = this.#inState(key, "visible");
    // One job at a time keeps the order.
    if (next === undefined || this.#inState(key, "in_flight").length > 0) return { delivery: null };
    next.deliveries++;
    next.hiddenUntilMs = this.caller.nowMs + VISIBILITY_MS;
    const limits = { visibility_ms: VISIBILITY_MS, max_deliveries: MAX_DELIVERIES };
    return { delivery: { job: next.job, receipt: `${next.job}/${next.deliveries}`, ...limits } };
  }
  ack(request: { key: string; receipt: string }) {
    const held = this.#held(request);
    this.jobs = this.jobs.filter((it) => it !== held);
    return held ? undefined : errorOf(CONFLICT);
  }
  nack(request: { key: string; receipt: string }) {
    const held = this.#held(request);
    if (held) held.hiddenUntilMs = 0;
    return held ? undefined : errorOf(CONFLICT);
  }
  list({ key }: Job) {
    const states = ["visible", "in_flight", "dead"];
    return Object.fromEntries(
      states.map((it) => [it, this.#inState(key, it).map(({ job }) => job)]),
    );
  }
  #held({ key, receipt }: { key: string; receipt: string }) {
    return this.#inState(key, "in_flight").find((it) => `${it.job}/${it.deliveries}` === receipt);
  }
  #inState(key: string, state: string) {
    const stateOf = ({ deliveries, hiddenUntilMs }: Job) => {
      if (hiddenUntilMs > this.caller.nowMs) return "in_flight";
      return deliveries < MAX_DELIVERIES ? "visible" : "dead";
    };
    return this.jobs.filter((it) => it.key === key && stateOf(it) === state);
  }
}

interface ZnodeRequest {
  readonly path: string;
  readonly session?: number;
  readonly sequential?: boolean;
}

/** Ephemeral, sequential znodes. */
export class Members extends ProtocolStore {
  owners = new Map<string, number | undefined>();
  sessions: { readonly client: string; seenMs: number }[] = [];
  sequence = 0;
  sessionMs = 2_000;

  /** Every request renews the sessions of its client. */
  override receiveFrom(caller: Caller) {
    super.receiveFrom(caller);
    for (const [at, it] of this.sessions.entries())
      if (it.client === caller.client && this.#lives(at)) it.seenMs = caller.nowMs;
  }
  connect() {
    return {
      session: this.sessions.push({ client: this.caller.client, seenMs: this.caller.nowMs }) - 1,
    };
  }
  create({ path, sequential, session }: ZnodeRequest) {
    if (!sequential) return errorOf(EXISTS);
    if (!this.#lives(session)) return errorOf(CONFLICT);
    const own = path + String(++this.sequence).padStart(6, "0");
    this.owners.set(own, session);
    return { path: own };
  }
  children({ path }: ZnodeRequest) {
    const live = [...this.owners].filter(
      ([it, of]) => it.startsWith(`${path}/`) && this.#lives(of),
    );
    return { children: live.map(([it]) => it) };
  }
  await() {}
  delete({ path }: ZnodeRequest) {
    return this.owners.delete(path) ? undefined : errorOf(MISSING);
  }
  #lives(session = -1) {
    return (this.sessions[session]?.seenMs ?? -Infinity) > this.caller.nowMs - this.sessionMs;
  }
}

/** A lock is linearizable only if its holder's session cannot expire. */
export class LastingMembers extends Members {
  override sessionMs = Infinity;
}

interface Update {
  readonly op: string;
  readonly path: string;
  readonly data: Json;
  readonly version?: number;
}

/** Znodes with versions and watches. */
export class Configurations extends ProtocolStore {
  znodes: Record<string, { readonly data: Json; readonly version: number }> = {};
  readonly #watched = new Map<string, readonly [path: string, version: number]>();

  get({ path, watch }: { path: string; watch?: boolean }) {
    const found = this.znodes[path];
    if (found === undefined) return errorOf(MISSING);
    if (watch) this.#watched.set(this.caller.client, [path, found.version]);
    const [watched = path, version] = this.#watched.get(this.caller.client) ?? [];
    return { ...found, ...(this.znodes[watched]?.version !== version && { changed: [watched] }) };
  }
  multi({ operations }: { operations: readonly Update[] }) {
    const conflicts = ({ op, path, version }: Update) =>
      op !== "write" && this.znodes[path]?.version !== version;
    if (operations.some(conflicts)) return errorOf(CONFLICT);
    for (const { data, path } of operations)
      this.znodes[path] = { data, version: (this.znodes[path]?.version ?? -1) + 1 };
    return undefined;
  }
}
