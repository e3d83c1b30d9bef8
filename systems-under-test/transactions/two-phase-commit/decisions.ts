import type { NodeId } from "../../../harness/core/ids.ts";
import type { LogRecord } from "./log.ts";
import type { PeerMessageOf } from "./messages.ts";
import type { Shared } from "./shared.ts";

/**
 * A coordinator's decisions, kept until all participants acknowledge them. Only commits are logged, before they are
 * sent. An unknown transaction is presumed aborted (Mohan, Lindsay and Obermarck 1986).
 *
 * In three-phase commit, participants can decide without the coordinator after a pre-commit. Pre-commits are therefore
 * logged too, and the coordinator inquires about a recovered one instead of presuming abort.
 */
export class Decisions {
  readonly #shared: Shared;
  /** For each commit, the participants that have not acknowledged it. */
  readonly #unacknowledged = new Map<string, Set<NodeId>>();
  /** Three-phase commit: the pre-committed transactions that this node has not decided. */
  readonly #preCommitted = new Map<string, readonly NodeId[]>();
  /** The pre-committed transactions that were recovered from an earlier incarnation. */
  readonly #inDoubt = new Set<string>();

  constructor(shared: Shared) {
    this.#shared = shared;
  }

  get unacknowledgedCount(): number {
    return this.#unacknowledged.size;
  }

  recover(records: readonly LogRecord[]): void {
    for (const record of records) {
      if (record.kind === "pre-commit") this.#preCommitted.set(record.id, record.participants);
      else if (record.kind === "commit") {
        this.#preCommitted.delete(record.id);
        this.#unacknowledged.set(record.id, new Set(record.participants));
      } else if (record.kind === "end") {
        this.#preCommitted.delete(record.id);
        this.#unacknowledged.delete(record.id);
      }
    }
    for (const id of this.#preCommitted.keys()) this.#inDoubt.add(id);
  }

  start(): void {
    for (const id of this.#unacknowledged.keys()) {
      this.#shared.mark({ kind: "told", id, isDurable: true });
      this.sendDecision(id, true);
    }
  }

  snapshot(): readonly LogRecord[] {
    const preCommitted = [...this.#preCommitted].map(
      ([id, participants]): LogRecord => ({ kind: "pre-commit", id, participants }),
    );
    if (this.#shared.bugs.has("log-truncated-unacknowledged")) return preCommitted;
    const unacknowledged = [...this.#unacknowledged].map(
      ([id, nodes]): LogRecord => ({ kind: "commit", id, participants: [...nodes] }),
    );
    return [...unacknowledged, ...preCommitted];
  }

  preCommit(id: string, participants: readonly NodeId[], then: () => void): void {
    const { bugs, log } = this.#shared;
    if (bugs.has("pre-commit-not-logged")) {
      then();
      return;
    }
    this.#preCommitted.set(id, participants);
    log.append({ kind: "pre-commit", id, participants });
    log.sync(then);
  }

  /** Logs a commit and calls `then` once it is durable. Does not notify the participants. */
  commit(id: string, participants: readonly NodeId[], then: () => void): void {
    const { bugs, log, mark } = this.#shared;
    this.#preCommitted.delete(id);
    this.#unacknowledged.set(id, new Set(participants));
    log.append({ kind: "commit", id, participants });
    mark({ kind: "decided", id, participants });
    const position = log.written;
    const finish = (): void => {
      mark({ kind: "told", id, isDurable: log.durable >= position });
      then();
    };
    if (bugs.has("decision-before-log")) finish();
    else log.sync(finish);
  }

  sendDecision(id: string, commit: boolean): void {
    for (const node of this.#unacknowledged.get(id) ?? [])
      this.#shared.send(node, { type: "decision", id, commit });
  }

  onAcknowledged(from: NodeId, { id }: PeerMessageOf<"acknowledged">): void {
    const missing = this.#unacknowledged.get(id);
    if (!missing?.delete(from) || missing.size > 0) return;
    this.#unacknowledged.delete(id);
    this.#end(id);
  }

  /** Answers an inquiry about a transaction that is no longer in progress on this node. */
  onInquire(from: NodeId, { id }: PeerMessageOf<"inquire">): void {
    const { bugs, send } = this.#shared;
    if (this.#inDoubt.has(id)) {
      const state = { phase: "committable", isRecovered: true } as const;
      send(from, { type: "state", id, role: "coordinator", ...state });
      return;
    }
    const commit = this.#unacknowledged.has(id) || bugs.has("recovery-presumes-commit");
    send(from, { type: "decision", id, commit });
  }

  /** Three-phase commit: adopts a decision that the participants made without the coordinator. */
  onDecision({ commit, id }: PeerMessageOf<"decision">): void {
    if (!this.#inDoubt.delete(id)) return;
    const participants = this.#preCommitted.get(id) ?? [];
    if (commit) this.commit(id, participants, () => this.sendDecision(id, true));
    else {
      this.#preCommitted.delete(id);
      this.#end(id);
    }
  }

  onTimer(isOpen: (id: string) => boolean): void {
    for (const id of this.#unacknowledged.keys()) if (!isOpen(id)) this.sendDecision(id, true);
    for (const id of this.#inDoubt)
      for (const node of this.#preCommitted.get(id) ?? [])
        this.#shared.send(node, { type: "inquire", id });
  }

  #end(id: string): void {
    this.#shared.log.append({ kind: "end", id });
    this.#shared.log.checkpoint();
  }
}
