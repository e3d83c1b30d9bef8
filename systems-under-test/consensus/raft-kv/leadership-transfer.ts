import type { NodeId } from "../../../harness/core/ids.ts";
import { type Body, errorReply } from "../../../harness/node/message.ts";
import type { Request } from "../../../harness/node/program.ts";
import { isVoter } from "./configuration.ts";
import { configurationOf, type Raft } from "./state.ts";

export const HANDOVER_TIMER = "handover";

interface ActiveTransfer {
  readonly request: Request;
  readonly to: NodeId;
  told: boolean;
}

/**
 * Leadership transfer (Raft dissertation, section 3.10). The leader stops accepting writes, brings the target's log up
 * to date, and tells the target to start an election immediately. If the target is not the leader within one election
 * timeout, the old leader resumes normal operation.
 */
export class LeadershipTransfer {
  readonly #raft: Raft;
  #current: ActiveTransfer | null = null;

  constructor(raft: Raft) {
    this.#raft = raft;
  }

  get inProgress(): boolean {
    return this.#current !== null;
  }

  /** Starts a transfer for a client request. This node must be the leader. */
  begin(request: Request, to: NodeId): void {
    const { env, settings } = this.#raft;
    if (this.#current) {
      env.reply(
        request,
        errorReply(11, `a leadership transfer to ${this.#current.to} is in progress`),
      );
    } else if (to === env.self) {
      env.reply(request, { type: "raft.transfer_ok", leader: to });
    } else if (!isVoter(configurationOf(this.#raft), to)) {
      env.reply(request, errorReply(12, `${to} is not a voting member`));
    } else {
      this.#current = { request, to, told: false };
      env.note("handover", { to });
      env.setTimer(HANDOVER_TIMER, settings.electionTimeoutMs);
      this.onProgress();
    }
  }

  /** Called when a follower has acknowledged entries. */
  onProgress(): void {
    const { bugs, env, log, state } = this.#raft;
    const { leadership } = state;
    const current = this.#current;
    if (!leadership || !current || current.told) return;
    if (leadership.of(current.to).matchIndex < log.lastIndex) return;
    current.told = true;
    // The message can arrive at any later time, and the election that it triggers ignores the lease.
    if (!bugs.has("lease-over-transfer")) leadership.leaseForfeited = true;
    env.send(current.to, { type: "timeout_now", term: state.term });
  }

  /** Called when another node is known to be the leader. */
  onLeader(leader: NodeId): void {
    const current = this.#current;
    if (!current) return;
    if (leader === current.to) this.#end({ type: "raft.transfer_ok", leader });
    else this.#end(errorReply(11, `${leader} became the leader instead of ${current.to}`));
  }

  /** Handles {@link HANDOVER_TIMER}. The message may still be in flight, so the error is indefinite (code 0). */
  onTimer(): void {
    if (this.#current) this.#end(errorReply(0, `${this.#current.to} did not take over in time`));
  }

  #end(reply: Body): void {
    const { env } = this.#raft;
    if (this.#current) env.reply(this.#current.request, reply);
    this.#current = null;
    env.clearTimer(HANDOVER_TIMER);
  }
}
