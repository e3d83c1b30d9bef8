import { canonicalJson, type Json, jsonEqual } from "../../../../harness/core/values/json.ts";
import type { Body } from "../../../../harness/node/message.ts";
import type { StoreCommand } from "./command.ts";
import { Sessions } from "./sessions.ts";
import type { StateRecord } from "./state-record.ts";

type CompareAndSet = Extract<StoreCommand, { op: "cas" | "cas-or-create" }>;

/** The deterministic state machine behind a replicated log: a key-value map with Maelstrom's `lin-kv` replies. */
export class KeyValueStore {
  readonly #values = new Map<string, Json>();
  readonly #sessions = new Sessions();
  #changeCount = 0;

  /** The number of applied commands other than reads. It is equal on nodes that applied the same log. */
  get changeCount(): number {
    return this.#changeCount;
  }

  /** Applies a command at most once. Returns the reply, or null if the client has since sent a later request. */
  apply(command: StoreCommand): Body | null {
    return this.#sessions.once(command.client, command.id, () => this.applyAgain(command));
  }

  /** The cached reply if this was the client's latest request, otherwise null. Does not modify the store. */
  replyTo({ client, id }: Pick<StoreCommand, "client" | "id">): Body | null {
    return this.#sessions.replyTo(client, id);
  }

  /** Applies a command without deduplication. */
  applyAgain(command: StoreCommand): Body {
    if (command.op === "read") return this.read(command.key);
    this.#changeCount++;
    if ("from" in command) return this.#compareAndSet(command);
    const name = canonicalJson(command.key);
    if (command.op === "delete") return { type: "delete_ok", found: this.#values.delete(name) };
    if (command.op === "create" && this.#values.has(name))
      return { type: "error", code: 21, text: `key ${name} exists` };
    this.#values.set(name, command.value);
    return { type: command.op === "write" ? "write_ok" : "create_ok" };
  }

  /** The string keys that start with the prefix, with their values. */
  scan(prefix: string): Body {
    const start = canonicalJson(prefix).slice(0, -1);
    const found = [...this.#values].filter(([name]) => name.startsWith(start));
    const value = Object.fromEntries(found.map(([name, it]) => [JSON.parse(name), it]));
    return { type: "scan_ok", value };
  }

  read(key: Json): Body {
    const value = this.#values.get(canonicalJson(key));
    return value === undefined ? noSuchKey(key) : { type: "read_ok", value };
  }

  /** The complete state. It is identical on nodes that applied the same entries. */
  *records(): Generator<StateRecord> {
    for (const [key, value] of this.#values) yield { key, value };
    yield* this.#sessions.all();
  }

  /** Replaces the state with a saved {@link KeyValueStore.records} and `changeCount`. */
  restore(records: readonly StateRecord[], changeCount: number): void {
    this.#changeCount = changeCount;
    this.#values.clear();
    this.#sessions.clear();
    for (const record of records) {
      if ("key" in record) this.#values.set(record.key, record.value);
      else this.#sessions.add(record);
    }
  }

  #compareAndSet({ op, key, from, to }: CompareAndSet): Body {
    const name = canonicalJson(key);
    const observed = this.#values.get(name);
    if (observed === undefined && op === "cas") return noSuchKey(key);
    if (observed !== undefined && !jsonEqual(observed, from)) {
      const text = `expected ${JSON.stringify(from)}, found ${JSON.stringify(observed)}`;
      return { type: "error", code: 22, text, observed };
    }
    this.#values.set(name, to);
    return { type: "cas_ok" };
  }
}

function noSuchKey(key: Json): Body {
  return { type: "error", code: 20, text: `no value under key ${JSON.stringify(key)}` };
}
