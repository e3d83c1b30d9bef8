import { z } from "zod";
import type { NodeId } from "../../../harness/core/ids.ts";
import type { Body } from "../../../harness/node/message.ts";
import type { DiskContents } from "../../../harness/node/program.ts";
import type { StoreCommand } from "../../kit/building-blocks/key-value/command.ts";
import { KeyValueStore } from "../../kit/building-blocks/key-value/key-value-store.ts";
import { readRecords } from "../../kit/read-records.ts";
import {
  type Batch,
  type PeerMessageOf,
  type Snapshot,
  type Stable,
  snapshotSchema,
  stableSchema,
} from "./messages.ts";
import type { Shared } from "./shared.ts";
import { digestOf, signatureOf, signedBy } from "./signatures.ts";

const FILE = "state";
const fileSchema = z.object({ stable: stableSchema, snapshot: snapshotSchema });
/** The maximum number of batches in one catch-up message. */
const MAX_BATCHES = 64;
const INITIAL_SNAPSHOT: Snapshot = { seq: 0, changeCount: 0, records: [] };

/** An executed command and its reply. The reply is null if the client has since sent a later request. */
export interface Executed {
  readonly command: StoreCommand;
  readonly reply: Body | null;
}

/** Executes committed batches, takes checkpoints (section 4.3), and catches up from other nodes. */
export class Execution {
  readonly store = new KeyValueStore();
  readonly #shared: Shared;
  readonly #onExecuted: (batch: readonly Executed[]) => void;
  readonly #onStable: (seq: number) => void;
  /** The committed batches after the last stable checkpoint, by sequence number. */
  readonly #decided = new Map<number, Batch>();
  readonly #snapshots = new Map<number, Snapshot>();
  /** The nodes that report having executed a batch, by sequence number and digest. */
  readonly #claims = new Map<string, Set<NodeId>>();
  readonly #checkpoints = new Map<number, Map<NodeId, { digest: number; signature: number }>>();
  /** Exposed for invariants: this node's state digest at its last checkpoint. */
  lastState: { readonly seq: number; readonly digest: number } | null = null;
  #executed = 0;
  #stable: Stable = { seq: 0, digest: digestOf(INITIAL_SNAPSHOT), signatures: {} };

  constructor(
    shared: Shared,
    onExecuted: (batch: readonly Executed[]) => void,
    onStable: (seq: number) => void,
  ) {
    this.#shared = shared;
    this.#onExecuted = onExecuted;
    this.#onStable = onStable;
  }

  /** The last executed sequence number. */
  get executed(): number {
    return this.#executed;
  }

  /** The last checkpoint that a quorum has signed. Earlier log entries can be discarded. */
  get stable(): Stable {
    return this.#stable;
  }

  /** The batch committed at `seq`, or undefined if there is none yet or it was discarded. */
  at(seq: number): Batch | undefined {
    return this.#decided.get(seq);
  }

  /** @throws HarnessError if a record on disk is invalid. */
  recover(recovered: DiskContents): void {
    const [saved] = readRecords("pbft-kv", recovered, FILE, fileSchema);
    if (saved === undefined) return;
    this.#stable = saved.stable;
    this.#restore(saved.snapshot);
  }

  decide(seq: number, batch: Batch): void {
    if (seq <= this.#executed || this.#decided.has(seq)) return;
    this.#decided.set(seq, batch);
    for (let next = this.at(this.#executed + 1); next; next = this.at(this.#executed + 1)) {
      this.#executed++;
      this.#onExecuted(next.map((command) => ({ command, reply: this.store.apply(command) })));
      if (this.#executed % this.#shared.settings.checkpointEvery === 0) this.#takeCheckpoint();
    }
  }

  onCheckpoint(from: NodeId, { digest, seq, signature }: PeerMessageOf<"checkpoint">): void {
    if (seq <= this.#stable.seq || signature !== signatureOf(from, seq, digest)) return;
    const own = this.#checkpoints.get(seq) ?? new Map();
    this.#checkpoints.set(seq, own.set(from, { digest, signature }));
    const matching = [...own].filter(([, other]) => other.digest === digest);
    if (matching.length < this.#shared.sizes.quorum || this.#executed < seq) return;
    const signatures = Object.fromEntries(matching.map(([node, other]) => [node, other.signature]));
    this.#stabilize({ seq, digest, signatures });
  }

  isProven({ digest, seq, signatures }: Stable): boolean {
    const { nodes, sizes } = this.#shared;
    return seq === 0 || signedBy(nodes, signatures, seq, digest) >= sizes.quorum;
  }

  /** Sends a lagging node the stable checkpoint and the executed batches that its status shows it lacks. */
  sendCatchUp(node: NodeId, { next, stable }: PeerMessageOf<"status">): void {
    const { send } = this.#shared;
    const snapshot = this.#snapshots.get(this.#stable.seq);
    if (stable < this.#stable.seq && snapshot)
      send(node, { type: "state", stable: this.#stable, snapshot });
    const batches: Batch[] = [];
    for (let seq = next; batches.length < MAX_BATCHES; seq++) {
      const batch = this.#decided.get(seq);
      if (batch === undefined || seq > this.#executed) break;
      batches.push(batch);
    }
    if (batches.length > 0) send(node, { type: "executed", first: next, batches });
  }

  /** Resends this node's checkpoints that are not stable yet. */
  resend(): void {
    for (const [seq, snapshot] of this.#snapshots)
      if (seq > this.#stable.seq) this.#sendCheckpoint(snapshot);
  }

  onExecuted(from: NodeId, { batches, first }: PeerMessageOf<"executed">): void {
    for (const [at, batch] of batches.entries()) {
      const seq = first + at;
      if (seq > this.#executed && this.#isConfirmed(from, seq, digestOf(batch)))
        this.decide(seq, batch);
    }
  }

  /** Installs a checkpoint. A quorum has signed it, so the sender does not have to be trusted. */
  onState({ snapshot, stable }: PeerMessageOf<"state">): void {
    const isRight = this.isProven(stable) && stable.digest === digestOf(snapshot);
    if (!isRight && !this.#shared.bugs.has("unverified-checkpoint")) return;
    if (snapshot.seq > this.#executed) this.#restore(snapshot);
    if (stable.seq > this.#stable.seq) this.#stabilize(stable);
  }

  /** Records a report, and returns whether enough nodes agree that one of them must be honest. */
  #isConfirmed(from: NodeId, seq: number, digest: number): boolean {
    const { bugs, sizes } = this.#shared;
    const name = `${seq} ${digest}`;
    const claimants = (this.#claims.get(name) ?? new Set()).add(from);
    this.#claims.set(name, claimants);
    return claimants.size >= (bugs.has("trust-one-peer") ? 1 : sizes.witnesses);
  }

  #restore(snapshot: Snapshot): void {
    this.store.restore(snapshot.records, snapshot.changeCount);
    this.#executed = snapshot.seq;
    this.#snapshots.set(snapshot.seq, snapshot);
    this.#claims.clear();
    for (const seq of this.#decided.keys()) if (seq <= snapshot.seq) this.#decided.delete(seq);
  }

  #takeCheckpoint(): void {
    const { changeCount } = this.store;
    const snapshot = { seq: this.#executed, changeCount, records: [...this.store.records()] };
    this.#snapshots.set(snapshot.seq, snapshot);
    this.#claims.clear();
    this.lastState = { seq: snapshot.seq, digest: digestOf(snapshot) };
    this.#sendCheckpoint(snapshot);
  }

  #sendCheckpoint(snapshot: Snapshot): void {
    const { env, sendAll } = this.#shared;
    const { seq } = snapshot;
    const digest = digestOf(snapshot);
    sendAll({ type: "checkpoint", seq, digest, signature: signatureOf(env.self, seq, digest) });
  }

  #stabilize(stable: Stable): void {
    const { env, writes } = this.#shared;
    const snapshot = this.#snapshots.get(stable.seq);
    // The local state differs from the quorum's. A state transfer will replace it.
    if (snapshot === undefined || digestOf(snapshot) !== stable.digest) return;
    this.#stable = stable;
    env.disk.overwrite(FILE, [{ stable, snapshot }]);
    writes.add();
    for (const seq of this.#snapshots.keys()) if (seq < stable.seq) this.#snapshots.delete(seq);
    for (const seq of this.#checkpoints.keys())
      if (seq <= stable.seq) this.#checkpoints.delete(seq);
    for (const seq of this.#decided.keys()) if (seq <= stable.seq) this.#decided.delete(seq);
    // Sync the checkpoint first. A crash could otherwise keep the truncation and lose it, and the node could vote
    // twice.
    writes.whenDurable(() => this.#onStable(stable.seq));
  }
}
