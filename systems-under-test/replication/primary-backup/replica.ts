import { z } from "zod";
import { assertNever } from "../../../harness/core/assert.ts";
import { canonicalJson, type Json, jsonEqual } from "../../../harness/core/values/json.ts";
import type { Body } from "../../../harness/node/message.ts";
import type { DiskContents, Env } from "../../../harness/node/program.ts";
import { DurableWrites } from "../../kit/durable-writes.ts";
import { readRecords } from "../../kit/read-records.ts";
import {
  type Entry,
  entrySchema,
  type Position,
  refusal,
  type Statement,
  type View,
  viewSchema,
} from "./messages.ts";
import { firstView } from "./views.ts";

const FILE = "replica";

/** An entry replaces the entry at its index and all later entries. */
const recordSchema = z.union([
  z.object({ index: z.number().int().positive(), entry: entrySchema }),
  z.object({ view: viewSchema }),
]);

/** One node's view and log, which are durable, and the data that results from the committed entries. */
export class Replica {
  readonly writes: DurableWrites;
  readonly #env: Env;
  readonly #log: Entry[] = [];
  readonly #data = new Map<string, Json>();
  #view: View;
  #storedIndex = 0;
  #commitIndex = 0;

  constructor(env: Env, acksBeforeSync: boolean) {
    this.#env = env;
    this.#view = firstView(env);
    this.writes = new DurableWrites(env, acksBeforeSync);
  }

  get view(): View {
    return this.#view;
  }

  get log(): readonly Entry[] {
    return this.#log;
  }

  /** The last durable entry. Only durable entries are sent or acknowledged. */
  get stored(): Position {
    return this.positionAt(this.#storedIndex);
  }

  /** The last entry that was applied to the data. */
  get committed(): Position {
    return this.positionAt(this.#commitIndex);
  }

  /** @returns the names of all requests that this node has ever logged. */
  recover(contents: DiskContents): readonly string[] {
    const requests: string[] = [];
    for (const record of readRecords("primary-backup", contents, FILE, recordSchema)) {
      if ("view" in record) {
        this.#view = record.view;
        continue;
      }
      this.#log.splice(record.index - 1, Number.POSITIVE_INFINITY, record.entry);
      if (record.entry.request !== null) requests.push(record.entry.request);
    }
    // After a process crash, the recovered records may not be synced yet.
    this.writes.add();
    return requests;
  }

  positionAt(index: number): Position {
    return { epoch: this.#log[index - 1]?.epoch ?? 0, index };
  }

  adopt(view: View): void {
    this.#view = view;
    this.#write({ view });
  }

  /** Puts the entry at this index, and discards all entries from there on. */
  put(index: number, entry: Entry): void {
    if (index <= this.#commitIndex) {
      // An asynchronous failover has undone applied entries, so the data is rebuilt from the log.
      this.#env.note("rolled-back", { entries: this.#commitIndex - index + 1 });
      this.#data.clear();
      this.#commitIndex = 0;
    }
    this.#storedIndex = Math.min(this.#storedIndex, index - 1);
    this.#log.splice(index - 1, Number.POSITIVE_INFINITY, entry);
    this.#write({ index, entry });
  }

  /** Calls `run` when the present log is durable. */
  sync(run: () => void): void {
    const index = this.#log.length;
    const last = this.#log[index - 1];
    this.writes.whenDurable(() => {
      if (this.#log[index - 1] === last) this.#storedIndex = Math.max(this.#storedIndex, index);
      run();
    });
  }

  /** Applies the entries up to `index`, and passes each statement's result to `onResult`. */
  commit(index: number, onResult: (position: Position, result: Body) => void): void {
    while (this.#commitIndex < index) {
      const statement = this.#log[this.#commitIndex++]?.statement;
      if (statement) onResult(this.committed, this.#execute(statement));
    }
  }

  read(key: Json): Body {
    const value = this.#data.get(canonicalJson(key));
    return value === undefined ? refusal(20, "no such key") : { type: "read_ok", value };
  }

  /** Turns a nondeterministic statement into the write that it amounts to on this node. */
  evaluate(statement: Statement): Exclude<Statement, { type: "randomize" }> {
    if (statement.type !== "randomize") return statement;
    return { type: "write", key: statement.key, value: this.#env.random.below(2 ** 32) };
  }

  #execute(logged: Statement): Body {
    const statement = this.evaluate(logged);
    const key = canonicalJson(statement.key);
    const old = this.#data.get(key);
    switch (statement.type) {
      case "write":
        this.#data.set(key, statement.value);
        break;
      case "add":
        this.#data.set(key, [...(Array.isArray(old) ? old : []), statement.element]);
        break;
      case "cas":
        if (old === undefined) return refusal(20, "no such key");
        if (!jsonEqual(old, statement.from))
          return { ...refusal(22, "the key has another value"), observed: old };
        this.#data.set(key, statement.to);
        break;
      default:
        assertNever(statement);
    }
    return { type: `${statement.type}_ok` };
  }

  #write(record: Json): void {
    this.#env.disk.append(FILE, record);
    this.writes.add();
  }
}
