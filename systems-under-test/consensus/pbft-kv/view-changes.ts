import { z } from "zod";
import type { NodeId } from "../../../harness/core/ids.ts";
import type { DiskContents } from "../../../harness/node/program.ts";
import { readRecords } from "../../kit/read-records.ts";
import type { Execution } from "./execution.ts";
import type { Batch, Change, PeerMessageOf, Prepared } from "./messages.ts";
import type { Ordering } from "./ordering.ts";
import { primaryOf, type Shared } from "./shared.ts";
import { digestOf, signatureOf, signedBy } from "./signatures.ts";

const FILE = "view";
const recordSchema = z.object({ view: z.number(), isActive: z.boolean(), settled: z.number() });

/** The view-change protocol, which replaces a primary that makes no progress (section 4.4). */
export class ViewChanges {
  readonly #shared: Shared;
  readonly #ordering: Ordering;
  readonly #execution: Execution;
  /** Called when the node enters or starts changing to a view. */
  readonly #onView: () => void;
  /** The latest view whose primary each node suspects. */
  readonly #suspicions = new Map<NodeId, number>();
  /** The latest view-change message of each node. */
  readonly #changes = new Map<NodeId, Change>();
  #latest: PeerMessageOf<"new_view"> | null = null;

  constructor(shared: Shared, ordering: Ordering, execution: Execution, onView: () => void) {
    this.#shared = shared;
    this.#ordering = ordering;
    this.#execution = execution;
    this.#onView = onView;
  }

  /** @throws HarnessError if a record on disk is invalid. */
  recover(recovered: DiskContents): void {
    const [saved] = readRecords("pbft-kv", recovered, FILE, recordSchema);
    if (saved) Object.assign(this.#shared.at, saved);
  }

  /** One node can be slow or Byzantine, so leaving a view takes f + 1 suspicions (Zyzzyva, 2007, section 3.4). */
  onSuspect(from: NodeId, { view }: PeerMessageOf<"suspect">): void {
    const { at, sizes } = this.#shared;
    this.#suspicions.set(from, Math.max(view, this.#suspicions.get(from) ?? 0));
    const count = [...this.#suspicions.values()].filter((suspect) => suspect === at.view).length;
    if (count >= sizes.witnesses) this.#leaveFor(at.view + 1);
  }

  onViewChange(from: NodeId, { change }: PeerMessageOf<"view_change">): void {
    const { at, env, nodes, sendAll, sizes, writes } = this.#shared;
    const known = this.#changes.get(from);
    // These messages are resent often and are expensive to verify, so verify each only once.
    if (known?.signature !== change.signature) {
      if (change.node !== from || (known?.view ?? 0) > change.view || !this.#isValid(change))
        return;
      this.#changes.set(from, change);
    }
    const ahead = [...this.#changes.values()].filter(({ view }) => view > at.view);
    if (ahead.length >= sizes.witnesses) this.#leaveFor(Math.min(...ahead.map(({ view }) => view)));
    const changes = [...this.#changes.values()].filter(({ view }) => view === at.view);
    if (at.isActive || primaryOf(at.view, nodes) !== env.self || changes.length < sizes.quorum)
      return;
    // Persist the view first, so that the primary cannot start it differently after a crash.
    const message = { type: "new_view", view: at.view, changes } as const;
    this.onNewView(message);
    writes.whenDurable(() => sendAll(message));
  }

  onNewView(message: PeerMessageOf<"new_view">): void {
    const { at, sizes } = this.#shared;
    const { changes, view } = message;
    if (view < at.view || (view === at.view && at.isActive)) return;
    const senders = new Set(changes.map(({ node }) => node));
    const isValid = changes.every((change) => change.view === view && this.#isValid(change));
    if (!isValid || senders.size < sizes.quorum) return;
    this.#latest = message;
    // Skip batches that this whole quorum has executed. A lagging node can get them from enough honest nodes.
    const done = Math.max(
      Math.min(...changes.map(({ executed }) => executed)),
      ...changes.map(({ stable }) => stable.seq),
    );
    const proposals = this.#proposalsOf(changes, done);
    this.#enter(view, Math.max(done, ...proposals.keys()));
    this.#ordering.begin(proposals);
    this.#onView();
  }

  /** Resends the view-change message while a view change is in progress. */
  resend(): void {
    if (!this.#shared.at.isActive) this.#sendViewChange();
  }

  /** Forwards the latest `new_view` to a node that missed it. */
  sendCatchUp(node: NodeId, view: number): void {
    if (this.#latest && view < this.#latest.view) this.#shared.send(node, this.#latest);
  }

  #leaveFor(view: number): void {
    this.#shared.env.note("view-change", { view });
    this.#enter(view, null);
    this.#sendViewChange();
    this.#onView();
  }

  /** @param settled null if the view has not started yet. */
  #enter(view: number, settled: number | null): void {
    const { at, env, writes } = this.#shared;
    Object.assign(at, { view, isActive: settled !== null, settled: settled ?? 0 });
    env.disk.overwrite(FILE, [{ ...at }]);
    writes.add();
  }

  #sendViewChange(): void {
    const { at, env, sendAll, writes } = this.#shared;
    const { executed, stable } = this.#execution;
    const { prepared } = this.#ordering;
    const content = { view: at.view, node: env.self, executed, stable, prepared };
    const change = { ...content, signature: signatureOf(env.self, digestOf(content)) };
    writes.whenDurable(() => sendAll({ type: "view_change", change }));
  }

  /** Whether the message's own signature and all of its certificates are valid. */
  #isValid({ signature, ...said }: Change): boolean {
    const { bugs } = this.#shared;
    if (signature !== signatureOf(said.node, digestOf(said))) return false;
    if (bugs.has("unverified-view-change")) return true;
    return this.#execution.isProven(said.stable) && said.prepared.every((it) => this.#isProven(it));
  }

  #isProven({ batch, seq, signatures, view }: Prepared): boolean {
    const { nodes, sizes } = this.#shared;
    return signedBy(nodes, signatures, view, seq, digestOf(batch)) >= sizes.quorum;
  }

  /** For each sequence number, the batch prepared in the latest view, or an empty batch if none was prepared. */
  #proposalsOf(changes: readonly Change[], done: number): ReadonlyMap<number, Batch> {
    const latest = new Map<number, Prepared>();
    for (const prepared of changes.flatMap((change) => change.prepared)) {
      const known = latest.get(prepared.seq);
      if (known === undefined || prepared.view > known.view) latest.set(prepared.seq, prepared);
    }
    const proposals = new Map<number, Batch>();
    for (let seq = done + 1; seq <= Math.max(done, ...latest.keys()); seq++)
      proposals.set(seq, latest.get(seq)?.batch ?? []);
    return proposals;
  }
}
