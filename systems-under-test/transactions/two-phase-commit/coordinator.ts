import type { NodeId } from "../../../harness/core/ids.ts";
import { errorReply } from "../../../harness/node/message.ts";
import type { Request } from "../../../harness/node/program.ts";
import type { Operation as ClientOperation } from "../../kit/building-blocks/transaction-operations.ts";
import { type Attempt, replyTo, sharesOf } from "./attempt.ts";
import type { Decisions } from "./decisions.ts";
import type { PeerMessageOf } from "./messages.ts";
import type { Shared } from "./shared.ts";

/** The coordinator of two-phase or three-phase commit: it collects the votes and decides. */
export class Coordinator {
  readonly #shared: Shared;
  readonly #decisions: Decisions;
  readonly #attempts = new Map<string, Attempt>();
  #boot = 0;
  #count = 0;

  constructor(shared: Shared, decisions: Decisions) {
    this.#shared = shared;
    this.#decisions = decisions;
  }

  get openCount(): number {
    return this.#attempts.size;
  }

  /** Transaction IDs include the boot number, so they are never reused. */
  start(boot: number): void {
    this.#boot = boot;
    this.#decisions.start();
  }

  begin(request: Request, operations: readonly ClientOperation[]): void {
    const { env } = this.#shared;
    if (this.#boot === 0) {
      env.reply(request, errorReply(11, `${env.self} is starting`));
      return;
    }
    const id = `${env.self}.${this.#boot}.${++this.#count}`;
    const attempt: Attempt = {
      id,
      request,
      operations,
      shares: sharesOf(operations, [env.self, ...env.peers].sort()),
      priority: [env.clock.realtime(), id],
      sinceMs: env.clock.monotonic(),
      phase: "working",
    };
    if (attempt.shares.size === 0) {
      env.reply(request, { type: "txn_ok", txn: [] });
      return;
    }
    this.#attempts.set(id, attempt);
    this.#sendRequests(attempt);
  }

  onWorked(from: NodeId, { boot, id, results }: PeerMessageOf<"worked">): void {
    const attempt = this.#attempts.get(id);
    const share = attempt?.shares.get(from);
    if (!attempt || !share || share.results !== null || attempt.phase !== "working") return;
    share.results = results;
    share.boot = boot;
    if ([...attempt.shares.values()].some((each) => each.results === null)) return;
    attempt.phase = "preparing";
    this.#sendRequests(attempt);
  }

  onRefused({ id }: PeerMessageOf<"refused">): void {
    const attempt = this.#attempts.get(id);
    if (attempt?.phase === "working" || attempt?.phase === "preparing")
      this.#abort(attempt, "lost a lock conflict with another transaction");
  }

  onVote(from: NodeId, { id, short, yes }: PeerMessageOf<"vote">): void {
    const { bugs, settings } = this.#shared;
    const attempt = this.#attempts.get(id);
    const share = attempt?.shares.get(from);
    if (!attempt || !share || attempt.phase !== "preparing") return;
    if (!yes && !bugs.has("no-vote-ignored")) {
      if (short === undefined) this.#abort(attempt, `${from} voted no`);
      else this.#abort(attempt, `${from} voted no: account ${short} has insufficient funds`, 22);
      return;
    }
    share.hasVoted = true;
    if (![...attempt.shares.values()].every((each) => each.hasVoted)) return;
    if (settings.protocol === "three-phase") this.#preCommit(attempt);
    else this.#commit(attempt);
  }

  onPreCommitted(from: NodeId, { id }: PeerMessageOf<"pre-committed">): void {
    const attempt = this.#attempts.get(id);
    const share = attempt?.shares.get(from);
    if (!attempt || !share || attempt.phase !== "pre-committing") return;
    share.isPreCommitted = true;
    if ([...attempt.shares.values()].every((each) => each.isPreCommitted)) this.#commit(attempt);
  }

  /** For an undecided transaction, only three-phase commit replies, with the state `deciding`. */
  onInquire(from: NodeId, message: PeerMessageOf<"inquire">): void {
    const { send, settings } = this.#shared;
    const { id } = message;
    if (this.#boot === 0) return;
    if (!this.#attempts.has(id)) this.#decisions.onInquire(from, message);
    else if (settings.protocol === "three-phase") {
      const state = { phase: "deciding", isRecovered: false } as const;
      send(from, { type: "state", id, role: "coordinator", ...state });
    }
  }

  onTimer(): void {
    // A log recovered after a kill may not be durable yet. Syncing the boot number makes it durable.
    if (this.#boot === 0) return;
    for (const attempt of [...this.#attempts.values()]) this.#retryOrTimeOut(attempt);
    this.#decisions.onTimer((id) => this.#attempts.has(id));
  }

  #retryOrTimeOut(attempt: Attempt): void {
    const { bugs, env, settings } = this.#shared;
    const { phase, sinceMs } = attempt;
    if (phase === "logging" || phase === "committing") return;
    const limitMs =
      phase === "pre-committing" ? settings.suspectAfterMs : settings.requestTimeoutMs;
    if (env.clock.monotonic() - sinceMs < limitMs) this.#sendRequests(attempt);
    // A participant that has not responded is presumed down, and will inquire when it restarts.
    else if (phase === "pre-committing") this.#commit(attempt);
    else if (phase === "preparing" && bugs.has("commit-on-timeout")) this.#commit(attempt);
    else this.#abort(attempt, "not all participants responded in time");
  }

  #sendRequests({ id, phase, priority, shares }: Attempt): void {
    const { send } = this.#shared;
    const participants = [...shares.keys()];
    for (const [node, { boot, hasVoted, isPreCommitted, operations, results }] of shares) {
      if (phase === "working" && results === null)
        send(node, { type: "work", id, priority, operations });
      else if (phase === "preparing" && !hasVoted)
        send(node, { type: "prepare", id, participants, boot });
      else if (phase === "pre-committing" && !isPreCommitted)
        send(node, { type: "pre-commit", id });
    }
  }

  #preCommit(attempt: Attempt): void {
    const { id, shares } = attempt;
    attempt.phase = "logging";
    this.#decisions.preCommit(id, [...shares.keys()], () => {
      attempt.phase = "pre-committing";
      attempt.sinceMs = this.#shared.env.clock.monotonic();
      this.#sendRequests(attempt);
    });
  }

  #commit(attempt: Attempt): void {
    const { id, request, shares } = attempt;
    attempt.phase = "committing";
    this.#decisions.commit(id, [...shares.keys()], () => {
      this.#attempts.delete(id);
      this.#shared.env.reply(request, replyTo(attempt));
      this.#decisions.sendDecision(id, true);
    });
  }

  /** Presumed abort: nothing is logged, and a participant that misses the message learns it by inquiring. */
  #abort({ id, request, shares }: Attempt, why: string, code: 22 | 30 = 30): void {
    this.#attempts.delete(id);
    this.#shared.env.reply(request, errorReply(code, `aborted: ${why}`));
    for (const node of shares.keys())
      this.#shared.send(node, { type: "decision", id, commit: false });
  }
}
