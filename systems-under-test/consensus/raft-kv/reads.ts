import type { Json } from "../../../harness/core/values/json.ts";
import type { Request } from "../../../harness/node/program.ts";
import type { KeyValueStore } from "../../kit/building-blocks/key-value/key-value-store.ts";
import type { Leadership } from "./leadership.ts";
import { hasLease } from "./lease.ts";
import { configurationOf, type Raft } from "./state.ts";

interface PendingRead {
  readonly request: Request;
  readonly key: Json;
  /** The state machine must have applied this index. */
  readonly readIndex: number;
  /** A majority must have acknowledged this heartbeat round. */
  readonly round: number;
}

/**
 * ReadIndex reads, which need no log entry (Raft dissertation, section 6.4). The leader replies once a majority has
 * acknowledged a heartbeat round that started after the read arrived. With lease reads, a valid lease is enough.
 *
 * One round runs at a time. Reads that arrive in the meantime share the next round.
 */
export class Reads {
  readonly #raft: Raft;
  readonly #machine: KeyValueStore;
  readonly #sendHeartbeats: () => void;
  #pending: PendingRead[] = [];

  constructor(raft: Raft, machine: KeyValueStore, sendHeartbeats: () => void) {
    this.#raft = raft;
    this.#machine = machine;
    this.#sendHeartbeats = sendHeartbeats;
  }

  /** Accepts a read. This node must be the leader. */
  add(request: Request, key: Json): void {
    const { bugs, state } = this.#raft;
    const { leadership } = state;
    if (!leadership) return;
    if (bugs.has("stale-read")) {
      this.#reply(request, key);
      return;
    }
    // The commit index is unreliable until the leader's first entry is committed.
    const known = bugs.has("read-before-noop") ? 0 : leadership.firstIndex;
    const readIndex = Math.max(state.commitIndex, known);
    this.#pending.push({ request, key, readIndex, round: leadership.round + 1 });
    this.serve();
  }

  /** This node's own value, which can be stale. */
  local(key: Json): Json {
    return this.#machine.read(key).value ?? null;
  }

  /** Answers the reads that are ready, and starts the next round if a read needs it. */
  serve(): void {
    const { state } = this.#raft;
    const { leadership } = state;
    if (!leadership || this.#pending.length === 0) return;
    const confirmedRound = hasLease(this.#raft, leadership)
      ? Number.POSITIVE_INFINITY
      : this.#confirmedRound(leadership);
    const isDue = ({ round, readIndex }: PendingRead): boolean =>
      round <= confirmedRound && readIndex <= state.appliedIndex;
    if (!this.#pending.some(isDue)) return;
    const due = this.#pending.filter(isDue);
    this.#pending = this.#pending.filter((read) => !isDue(read));
    for (const { request, key } of due) this.#reply(request, key);
  }

  /** Fails all pending reads when leadership is lost. Reads have no effect, so a definite failure is safe. */
  abandon(): void {
    for (const { request } of this.#pending) {
      const text = "leadership was lost before the read could be confirmed";
      this.#raft.env.reply(request, { type: "error", code: 11, text });
    }
    this.#pending = [];
  }

  #reply(request: Request, key: Json): void {
    const isScan = request.body.type === "scan";
    this.#raft.env.reply(
      request,
      isScan ? this.#machine.scan(String(key)) : this.#machine.read(key),
    );
  }

  /** The latest round that a majority acknowledged. Starts the next round if a read needs it. */
  #confirmedRound(leadership: Leadership): number {
    const { round } = leadership;
    const confirmedRound = leadership.majorityConfirmedRound(configurationOf(this.#raft));
    if (confirmedRound !== round) return confirmedRound;
    if (!this.#pending.some((read) => read.round > round)) return confirmedRound;
    leadership.beginRound(this.#raft.env.clock.monotonic());
    this.#sendHeartbeats();
    return leadership.majorityConfirmedRound(configurationOf(this.#raft));
  }
}
