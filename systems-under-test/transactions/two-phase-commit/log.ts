import { z } from "zod";
import type { DiskContents, Env } from "../../../harness/node/program.ts";
import { jsonSchema } from "../../kit/building-blocks/json-schema.ts";
import { readRecords } from "../../kit/read-records.ts";
import { operationSchema } from "./messages.ts";

const LOG_FILE = "log";
const BOOT_FILE = "boot";

const id = z.string();
const nodes = z.array(z.string()).readonly();

const recordSchema = z.discriminatedUnion("kind", [
  /** A checkpoint of the data and outcomes. In-doubt and unacknowledged transactions are rewritten after it. */
  z.object({
    kind: z.literal("state"),
    data: z.array(z.tuple([z.string(), jsonSchema]).readonly()).readonly(),
    outcomes: z.array(z.tuple([z.string(), z.boolean()]).readonly()).readonly(),
  }),
  /** The participant has voted yes or is about to, and can either commit or abort. */
  z.object({
    kind: z.literal("prepared"),
    id,
    coordinator: z.string(),
    participants: nodes,
    operations: z.array(operationSchema).readonly(),
  }),
  /** The participant has learned the outcome. */
  z.object({ kind: z.literal("outcome"), id, commit: z.boolean() }),
  /** Three-phase commit: the participant knows that all participants voted yes. */
  z.object({ kind: z.literal("committable"), id }),
  /** Three-phase commit: the coordinator has all yes votes and may have sent pre-commit. */
  z.object({ kind: z.literal("pre-commit"), id, participants: nodes }),
  /** The coordinator has decided to commit. Aborts are presumed, so they are not logged. */
  z.object({ kind: z.literal("commit"), id, participants: nodes }),
  /** All participants have acknowledged the commit, or the transaction aborted after a `pre-commit`. */
  z.object({ kind: z.literal("end"), id }),
]);

export type LogRecord = Readonly<z.infer<typeof recordSchema>>;
export type LogRecordOf<K extends LogRecord["kind"]> = Extract<LogRecord, { kind: K }>;

/**
 * A node's write-ahead log, for both of its roles. A record is durable once a later {@link WriteAheadLog.sync} calls
 * back.
 */
export class WriteAheadLog {
  readonly #env: Env;
  readonly #checkpointEvery: number;
  /** Returns the records that a checkpoint must keep. */
  readonly #snapshot: () => readonly LogRecord[];
  #length = 0;
  /** The log length that triggers the next checkpoint. */
  #checkpointAt: number;
  #written = 0;
  #durable = 0;

  constructor(env: Env, checkpointEvery: number, snapshot: () => readonly LogRecord[]) {
    this.#env = env;
    this.#checkpointEvery = checkpointEvery;
    this.#snapshot = snapshot;
    this.#checkpointAt = checkpointEvery;
  }

  /** The number of records that this incarnation appended. The first {@link WriteAheadLog.durable} are durable. */
  get written(): number {
    return this.#written;
  }

  get durable(): number {
    return this.#durable;
  }

  append(record: LogRecord): void {
    this.#env.disk.append(LOG_FILE, record);
    this.#length++;
    this.#written++;
  }

  /** Calls `done` once all earlier records are durable. */
  sync(done: () => void): void {
    const { written } = this;
    this.#env.disk.sync(() => {
      this.#durable = Math.max(this.#durable, written);
      done();
    });
  }

  /** Takes a checkpoint if one is due. Call this only when the in-memory state matches the log. */
  checkpoint(): void {
    if (this.#length < this.#checkpointAt) return;
    const records = this.#snapshot();
    this.#env.disk.overwrite(LOG_FILE, records);
    this.#length = records.length;
    this.#checkpointAt = records.length + this.#checkpointEvery;
  }

  /** Increments the boot number, and calls `done` once it is durable. */
  countStart(recovered: DiskContents, done: (boot: number) => void): void {
    const boot = Number(recovered.get(BOOT_FILE)?.[0] ?? 0) + 1;
    this.#env.disk.overwrite(BOOT_FILE, [boot]);
    this.sync(() => done(boot));
  }

  /** @throws HarnessError if a record on disk is invalid. */
  recover(recovered: DiskContents): readonly LogRecord[] {
    const records = readRecords("two-phase-commit", recovered, LOG_FILE, recordSchema);
    this.#length = records.length;
    return records;
  }
}
