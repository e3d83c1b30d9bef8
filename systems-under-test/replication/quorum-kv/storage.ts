import { z } from "zod";
import type { NodeId } from "../../../harness/core/ids.ts";
import type { DiskContents, Env } from "../../../harness/node/program.ts";
import type { DurableWrites } from "../../kit/durable-writes.ts";
import { incompatibleDisk, readRecords } from "../../kit/read-records.ts";
import { type Members, membersSchema } from "./members.ts";
import { type Key, type State, stateSchema, type Values } from "./values.ts";
import type { Watched } from "./watcher.ts";

/** The writes to one key that an unreachable node missed, kept for later delivery. */
export interface Hint {
  readonly to: NodeId;
  readonly key: Key;
  readonly state: State;
}

/** A null state deletes the hint. */
type HintRecord = Omit<Hint, "state"> & { readonly state: State | null };

const SYSTEM = "quorum-kv";
const BOOT_FILE = "boot";
/**
 * States and hints share one log, so a power loss leaves a prefix of both. In separate files, a hint could survive
 * without its source state. The node would then deliver the hint and also reuse its dot for another write.
 */
const DATA_FILE = "data";
const MEMBERS_FILE = "members";
const NO_HINTS: readonly Hint[] = [];
/** The log is compacted when it has this many obsolete records. */
const SLACK_RECORDS = 100;

const bootSchema = z.number().int().positive();
const dataSchema = z.object({
  key: z.string(),
  state: stateSchema.nullable(),
  /** The hint's target node. Absent for the node's own state. */
  to: z.string().exactOptional(),
});

interface StorageParts {
  readonly values: Values;
  readonly writes: DurableWrites;
  readonly watched: Watched;
  /** For the bug `hints-lost-on-restart`. */
  readonly losesHints: boolean;
}

/** A node's data, in memory and on disk. Send acknowledgments only from within `writes.whenDurable`. */
export class Storage {
  readonly writes: DurableWrites;
  readonly #env: Env;
  readonly #values: Values;
  readonly #watched: Watched;
  readonly #losesHints: boolean;
  readonly #onPut: (key: Key) => void;
  readonly #states = new Map<Key, State>();
  readonly #hints = new Map<string, Hint>();
  #boot = 0;
  #members: Members | null = null;
  #recordCount = 0;

  /** `onPut` is called whenever a key's state changes. */
  constructor(
    env: Env,
    { values, writes, watched, losesHints }: StorageParts,
    onPut: (key: Key) => void,
  ) {
    this.#env = env;
    this.#values = values;
    this.writes = writes;
    this.#watched = watched;
    this.#losesHints = losesHints;
    this.#onPut = onPut;
  }

  /** The number of times that the node has started, including now. It must be durable before serving requests. */
  get boot(): number {
    return this.#boot;
  }

  get states(): ReadonlyMap<Key, State> {
    return this.#states;
  }

  get hints(): readonly Hint[] {
    return this.#hints.size === 0 ? NO_HINTS : [...this.#hints.values()];
  }

  get hintCount(): number {
    return this.#hints.size;
  }

  /** Null until the membership first changes. */
  get members(): Members | null {
    return this.#members;
  }

  /**
   * Recovers the state from disk and increments the boot number.
   * @throws HarnessError naming the file and the invalid record.
   */
  recover(contents: DiskContents): void {
    const [boot] = readRecords(SYSTEM, contents, BOOT_FILE, bootSchema);
    const records = readRecords(SYSTEM, contents, DATA_FILE, dataSchema);
    const last = new Map(records.map((it) => [it.to ? hintName(it.to, it.key) : it.key, it]));
    for (const { key, state, to } of last.values()) {
      if (state !== null && this.#values.read(state) === null)
        throw incompatibleDisk(
          SYSTEM,
          `disk file '${DATA_FILE}' holds a state with an unexpected format: ${JSON.stringify(state)}`,
        );
      if (to === undefined) this.#keep(key, state);
      else this.#keepHint({ to, key, state });
    }
    this.#recordCount = records.length;
    this.#members = readRecords(SYSTEM, contents, MEMBERS_FILE, membersSchema).at(-1) ?? null;
    this.#boot = (boot ?? 0) + 1;
    this.#env.disk.overwrite(BOOT_FILE, [this.#boot]);
    this.writes.add();
  }

  get(key: Key): State | null {
    return this.#states.get(key) ?? null;
  }

  /** A null state deletes the key. */
  put(key: Key, state: State | null): void {
    this.#keep(key, state);
    this.#write({ key, state });
    this.#watched.watcher?.onPut(key, state);
  }

  hintFor(to: NodeId, key: Key): State | null {
    return this.#hints.get(hintName(to, key))?.state ?? null;
  }

  /** A null state deletes the hint. */
  putHint(to: NodeId, key: Key, state: State | null): void {
    this.#keepHint({ to, key, state });
    if (!this.#losesHints) this.#write({ to, key, state });
    this.#watched.watcher?.onHint(to, key, state);
  }

  putMembers(members: Members): void {
    this.#members = members;
    this.#env.disk.overwrite(MEMBERS_FILE, [members]);
    this.writes.add();
  }

  #write(record: z.infer<typeof dataSchema>): void {
    const hints = this.#losesHints ? [] : this.hints;
    const neededCount = this.#states.size + hints.length;
    if (this.#recordCount >= neededCount + SLACK_RECORDS) {
      const states = [...this.#states].map(([key, state]) => ({ key, state }));
      this.#env.disk.overwrite(DATA_FILE, [...states, ...hints.map((hint) => ({ ...hint }))]);
      this.#recordCount = neededCount;
    } else {
      this.#env.disk.append(DATA_FILE, record);
      this.#recordCount++;
    }
    this.writes.add();
  }

  #keep(key: Key, state: State | null): void {
    if (state === null) this.#states.delete(key);
    else this.#states.set(key, state);
    this.#onPut(key);
  }

  #keepHint({ to, key, state }: HintRecord): void {
    if (state === null) this.#hints.delete(hintName(to, key));
    else this.#hints.set(hintName(to, key), { to, key, state });
  }
}

export function hintName(to: NodeId, key: Key): string {
  return `${to} ${key}`;
}
