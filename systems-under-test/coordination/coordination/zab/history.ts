import { z } from "zod";
import { partitionPoint } from "../../../../harness/core/values/binary-search.ts";
import type { DiskContents, Env } from "../../../../harness/node/program.ts";
import { DurableWrites } from "../../../kit/durable-writes.ts";
import { readRecords } from "../../../kit/read-records.ts";
import { INITIAL_STATE } from "../state.ts";
import {
  type Proposal,
  proposalSchema,
  type Snapshot,
  snapshotSchema,
  type ZabMessage,
} from "./messages.ts";

const EPOCHS = "epochs";
const HISTORY = "history";
const PER_EPOCH = 2 ** 32;

const epochsSchema = z.object({ accepted: z.number().int(), current: z.number().int() });

export function firstZxidOf(epoch: number): number {
  return epoch * PER_EPOCH + 1;
}

/** A node's durable state: a snapshot, the proposals that follow it in order, and the node's epochs. */
export class History {
  readonly #env: Env;
  readonly #writes: DurableWrites;
  #snapshot: Snapshot = { count: 0, zxid: 0, state: INITIAL_STATE };
  /** The proposals after the snapshot. */
  #proposals: Proposal[] = [];
  /** The last epoch that the node accepted, and the last epoch whose leader's history it has adopted. */
  #accepted = 0;
  #current = 0;

  constructor(env: Env, recovered: DiskContents, isLazy: boolean) {
    this.#env = env;
    this.#writes = new DurableWrites(env, isLazy);
    const [epochs] = readRecords("coordination", recovered, EPOCHS, epochsSchema);
    this.#accepted = epochs?.accepted ?? 0;
    this.#current = epochs?.current ?? 0;
    const schema = z.union([proposalSchema, snapshotSchema]);
    for (const record of readRecords("coordination", recovered, HISTORY, schema))
      if ("state" in record) this.#snapshot = record;
      else this.#proposals.push(record);
  }

  get snapshot(): Snapshot {
    return this.#snapshot;
  }

  get acceptedEpoch(): number {
    return this.#accepted;
  }

  get currentEpoch(): number {
    return this.#current;
  }

  get lastZxid(): number {
    return this.#proposals.at(-1)?.zxid ?? this.#snapshot.zxid;
  }

  /** The change after the first `count` changes, or undefined if it does not exist or is inside the snapshot. */
  after(count: number): Proposal | undefined {
    return this.#proposals[count - this.#snapshot.count];
  }

  /** The zxid of change number `count`, or undefined if it is unknown. */
  zxidOf(count: number): number | undefined {
    return count === this.#snapshot.count ? this.#snapshot.zxid : this.after(count - 1)?.zxid;
  }

  /** What a follower lacks if its history ends at zxid `last`. */
  missingTo(
    last: number,
  ): Pick<ZabMessage & { readonly type: "new-leader" }, "after" | "proposals" | "snapshot"> {
    const count = this.countUpTo(last);
    return {
      after: this.zxidOf(count) ?? 0,
      snapshot: last < this.#snapshot.zxid ? this.#snapshot : null,
      proposals: this.#proposals.slice(count - this.#snapshot.count),
    };
  }

  /** The number of changes up to `zxid`. Changes in the snapshot always count. */
  countUpTo(zxid: number): number {
    const isUpTo = (at: number) => (this.#proposals[at] as Proposal).zxid <= zxid;
    return this.#snapshot.count + partitionPoint(0, this.#proposals.length, isUpTo);
  }

  acceptEpoch(epoch: number): void {
    this.#accepted = epoch;
    this.#saveEpochs();
  }

  enterEpoch(epoch: number): void {
    this.#current = epoch;
    this.#saveEpochs();
  }

  append(proposal: Proposal): void {
    this.#proposals.push(proposal);
    this.#env.disk.append(HISTORY, { ...proposal });
    this.#writes.add();
  }

  /** Replaces all proposals after the zxid `after`. */
  replaceAfter(after: number, proposals: readonly Proposal[]): void {
    const kept = this.countUpTo(after) - this.#snapshot.count;
    if (kept < this.#proposals.length)
      this.#rewrite(this.#snapshot, [...this.#proposals.slice(0, kept), ...proposals]);
    else for (const proposal of proposals) this.append(proposal);
  }

  /** Replaces the entire history. */
  replaceAll(snapshot: Snapshot, proposals: readonly Proposal[]): void {
    this.#rewrite(snapshot, proposals);
  }

  /** Discards the proposals that the snapshot covers. */
  compact(snapshot: Snapshot): void {
    this.#rewrite(snapshot, this.#proposals.slice(snapshot.count - this.#snapshot.count));
  }

  whenDurable(run: () => void): void {
    this.#writes.whenDurable(run);
  }

  /** Handles the lazy sync timer. */
  onLazySyncTimer(): void {
    this.#writes.onLazySyncTimer();
  }

  /** Writes the snapshot and the proposals to one file, so that a crash keeps both or neither. */
  #rewrite(snapshot: Snapshot, proposals: readonly Proposal[]): void {
    this.#snapshot = snapshot;
    this.#proposals = [...proposals];
    this.#env.disk.overwrite(
      HISTORY,
      [snapshot, ...proposals].map((record) => ({ ...record })),
    );
    this.#writes.add();
  }

  #saveEpochs(): void {
    this.#env.disk.overwrite(EPOCHS, [{ accepted: this.#accepted, current: this.#current }]);
    this.#writes.add();
  }
}
