import type { NodeId } from "../../../harness/core/ids.ts";
import type { DiskContents } from "../../../harness/node/program.ts";
import { readRecords } from "../../kit/read-records.ts";
import type { Execution } from "./execution.ts";
import { type Batch, type PeerMessageOf, type Prepared, preparedSchema } from "./messages.ts";
import { primaryOf, type Shared } from "./shared.ts";
import { digestOf, type Signatures, signatureOf } from "./signatures.ts";

const FILE = "votes";
/** While this many sequence numbers are in progress, new requests wait and are batched (section 5.1.4). */
const MAX_IN_PROGRESS = 2;

interface Vote {
  readonly view: number;
  readonly digest: number;
  readonly signature?: number;
}

/** The agreement state of one sequence number. */
interface Slot {
  /** The proposal that this node accepted. Its `signatures` are filled in once it is prepared. */
  taken: Prepared | null;
  /** The latest proposal that a quorum accepted. */
  prepared: Prepared | null;
  /** A proposal whose commands are not yet known to come from clients. */
  unverified: PeerMessageOf<"pre_prepare"> | null;
  readonly prepares: Map<NodeId, Vote>;
  readonly commits: Map<NodeId, Vote>;
  /** Whether the slot already existed at the last status message. */
  isOld: boolean;
}

/** Agrees on one batch per sequence number, with the pre-prepare, prepare and commit phases (section 4.2). */
export class Ordering {
  readonly #shared: Shared;
  readonly #execution: Execution;
  /** Whether this node has received every command of the batch from a client. */
  readonly #isRequested: (batch: Batch) => boolean;
  readonly #slots = new Map<number, Slot>();
  #next = 1;
  /** For invariants. */
  lastPrepared: Prepared | null = null;

  constructor(shared: Shared, execution: Execution, isRequested: (batch: Batch) => boolean) {
    this.#shared = shared;
    this.#execution = execution;
    this.#isRequested = isRequested;
  }

  /** This node's prepared certificates. */
  get prepared(): readonly Prepared[] {
    return [...this.#slots.values()].flatMap(({ prepared }) => (prepared ? [prepared] : []));
  }

  /** Whether an accepted proposal has not been executed yet. */
  get isWaiting(): boolean {
    return [...this.#slots].some(([seq, { taken }]) => seq > this.#execution.executed && taken);
  }

  /** @throws HarnessError if a record on disk is invalid. */
  recover(recovered: DiskContents): void {
    for (const record of readRecords("pbft-kv", recovered, FILE, preparedSchema)) {
      const slot = this.#slotAt(record.seq);
      slot.taken = record;
      // A restarted primary must not reuse a sequence number.
      this.#next = Math.max(this.#next, record.seq + 1);
      if (Object.keys(record.signatures).length > 0) slot.prepared = record;
    }
  }

  /** Proposes a batch as the primary. Returns false if too many are in progress or the log window is full. */
  propose(batch: Batch): boolean {
    const done = Math.max(this.#execution.executed, this.#shared.at.settled);
    const seq = Math.max(this.#next, done + 1);
    if (seq > done + MAX_IN_PROGRESS || !this.#isWithinWindow(seq)) return false;
    this.#next = seq + 1;
    this.#accept(seq, this.#slotAt(seq), batch);
    return true;
  }

  onPrePrepare(from: NodeId, message: PeerMessageOf<"pre_prepare">): void {
    const { at, bugs, nodes } = this.#shared;
    const { batch, seq, signature, view } = message;
    if (from !== primaryOf(view, nodes) || !this.#isWithinWindow(seq)) return;
    this.onPrepare(from, { type: "prepare", view, seq, digest: digestOf(batch), signature });
    if (view !== at.view || !at.isActive || seq <= at.settled) return;
    const slot = this.#slotAt(seq);
    if (slot.taken?.view === view && !bugs.has("second-proposal")) return;
    slot.unverified = message;
    this.#check(seq, slot);
  }

  onPrepare(from: NodeId, { digest, seq, signature, view }: PeerMessageOf<"prepare">): void {
    if (!this.#isWithinWindow(seq) || signature !== signatureOf(from, view, seq, digest)) return;
    const slot = this.#slotAt(seq);
    if ((slot.prepares.get(from)?.view ?? -1) > view) return;
    slot.prepares.set(from, { view, digest, signature });
    this.#check(seq, slot);
  }

  onCommit(from: NodeId, { digest, seq, view }: PeerMessageOf<"commit">): void {
    if (!this.#isWithinWindow(seq)) return;
    const slot = this.#slotAt(seq);
    if ((slot.commits.get(from)?.view ?? -1) > view) return;
    slot.commits.set(from, { view, digest });
    this.#check(seq, slot);
  }

  /** Rechecks unverified proposals after a client request arrives. */
  onClientRequest(): void {
    for (const [seq, slot] of this.#slots) if (slot.unverified) this.#check(seq, slot);
  }

  /** Starts a view by proposing again the batches that earlier views may have committed. */
  begin(proposals: ReadonlyMap<number, Batch>): void {
    for (const [seq, batch] of proposals)
      if (this.#isWithinWindow(seq)) this.#accept(seq, this.#slotAt(seq), batch);
    this.#next = this.#shared.at.settled + 1;
  }

  /** Resends the votes for slots that have been pending since the last call. */
  resend(): void {
    for (const [seq, slot] of this.#slots) {
      if (slot.isOld && seq > this.#execution.executed) this.#sendVotes(slot, this.#shared.sendAll);
      slot.isOld = true;
    }
  }

  /** Resends votes for executed slots to a lagging node, in case fewer than f + 1 nodes have executed them. */
  sendCatchUp(node: NodeId, next: number): void {
    for (const [seq, slot] of this.#slots)
      if (seq >= next && seq <= this.#execution.executed && slot.isOld)
        this.#sendVotes(slot, (message) => this.#shared.send(node, message));
  }

  /** Discards the slots up to the stable checkpoint. */
  forget(stable: number): void {
    for (const seq of this.#slots.keys()) if (seq <= stable) this.#slots.delete(seq);
    const kept = [...this.#slots.values()].flatMap(({ prepared, taken }) =>
      taken === prepared ? [taken] : [prepared, taken],
    );
    this.#shared.env.disk.overwrite(
      FILE,
      kept.filter((record) => record !== null),
    );
    this.#shared.writes.add();
  }

  #check(seq: number, slot: Slot): void {
    const { at, sizes } = this.#shared;
    this.#acceptIfVerified(seq, slot);
    const { taken } = slot;
    if (taken === null) return;
    // A node that has left a view has already reported its prepared batches, so it must not prepare more.
    const isInView = taken.view === at.view && at.isActive;
    if (isInView && slot.prepared?.view !== taken.view) this.#prepare(slot, taken);
    const digest = digestOf(taken.batch);
    const commits = [...slot.commits.values()].filter((vote) => vote.digest === digest);
    const views = commits.map(({ view }) => view);
    const isCommitted = views.some(
      (view) => views.filter((other) => other === view).length >= sizes.quorum,
    );
    if (isCommitted) this.#execution.decide(seq, taken.batch);
  }

  /** Accepts an unverified proposal once this node has seen its requests or f + 1 nodes have accepted it. */
  #acceptIfVerified(seq: number, slot: Slot): void {
    const { at, sizes } = this.#shared;
    const { unverified } = slot;
    if (unverified === null || unverified.view !== at.view || !at.isActive) return;
    const { batch } = unverified;
    const digest = digestOf(batch);
    const matching = votesFor(slot.prepares, at.view, digest).length;
    if (!this.#isRequested(batch) && matching < sizes.witnesses) return;
    slot.unverified = null;
    this.#accept(seq, slot, batch);
  }

  #accept(seq: number, slot: Slot, batch: Batch): void {
    const { view } = this.#shared.at;
    slot.taken = { view, seq, batch, signatures: {} };
    this.#write(slot.taken);
    this.#sendVotes({ taken: slot.taken }, this.#shared.sendAll);
  }

  /** Marks the slot prepared if a quorum accepted the batch. No other batch can then be prepared in this view. */
  #prepare(slot: Slot, taken: Prepared): void {
    const { bugs, sizes } = this.#shared;
    const votes = votesFor(slot.prepares, taken.view, digestOf(taken.batch));
    if (votes.length < sizes.quorum) return;
    const signatures: Signatures = Object.fromEntries(votes);
    slot.prepared = { ...taken, signatures };
    slot.taken = slot.prepared;
    this.lastPrepared = slot.prepared;
    this.#write(slot.prepared);
    if (bugs.has("no-commit-phase")) this.#execution.decide(taken.seq, taken.batch);
    this.#sendVotes({ prepared: slot.prepared }, this.#shared.sendAll);
  }

  /** Sends this node's votes for a slot once they are durable. */
  #sendVotes({ prepared, taken }: Partial<Slot>, send: Shared["sendAll"]): void {
    const { at, env, nodes, writes } = this.#shared;
    writes.whenDurable(() => {
      if (taken?.view === at.view && at.isActive) {
        const { batch, seq, view } = taken;
        const digest = digestOf(batch);
        const signature = signatureOf(env.self, view, seq, digest);
        if (primaryOf(view, nodes) === env.self)
          send({ type: "pre_prepare", view, seq, batch, signature });
        else send({ type: "prepare", view, seq, digest, signature });
      }
      if (!prepared) return;
      const { batch, seq, view } = prepared;
      send({ type: "commit", view, seq, digest: digestOf(batch) });
    });
  }

  #write(record: Prepared): void {
    this.#shared.env.disk.append(FILE, record);
    this.#shared.writes.add();
  }

  #isWithinWindow(seq: number): boolean {
    const { seq: stable } = this.#execution.stable;
    return seq > stable && seq <= stable + 2 * this.#shared.settings.checkpointEvery;
  }

  #slotAt(seq: number): Slot {
    const slot = this.#slots.get(seq) ?? {
      taken: null,
      prepared: null,
      unverified: null,
      prepares: new Map(),
      commits: new Map(),
      isOld: false,
    };
    this.#slots.set(seq, slot);
    return slot;
  }
}

function votesFor(
  votes: ReadonlyMap<NodeId, Vote>,
  view: number,
  digest: number,
): readonly (readonly [NodeId, number])[] {
  return [...votes].flatMap(([node, vote]) =>
    vote.view === view && vote.digest === digest ? [[node, vote.signature ?? 0] as const] : [],
  );
}
