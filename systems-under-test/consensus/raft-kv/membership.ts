import type { NodeId } from "../../../harness/core/ids.ts";
import { type Body, errorReply } from "../../../harness/node/message.ts";
import type { Request } from "../../../harness/node/program.ts";
import { type Configuration, isVoter } from "./configuration.ts";
import type { Leadership } from "./leadership.ts";
import type { PendingChanges } from "./pending.ts";
import type { Replication } from "./replication.ts";
import type { MemberChange } from "./requests.ts";
import type { Raft } from "./state.ts";

/** A change is aborted if its learners have not caught up after this many election timeouts. */
const CATCH_UP_TIMEOUTS = 10;

/** A catch-up round, which covers the entries that were in the log at its start (dissertation, section 4.2.1). */
interface CatchUp {
  readonly untilIndex: number;
  readonly sinceMs: number;
}

interface Change {
  readonly request: Request;
  readonly voters: readonly NodeId[];
  readonly sinceMs: number;
  /** The nodes that have not caught up. */
  readonly learning: Map<NodeId, CatchUp>;
  /** Whether the change is in the log. From then on, a later leader can complete it. */
  entered: boolean;
}

interface Parts {
  readonly pending: PendingChanges;
  readonly replication: Replication;
  readonly onProgress: () => void;
  readonly stepDown: () => void;
}

/**
 * Membership changes by joint consensus (Raft paper, section 6; dissertation, section 4.3). New nodes first catch up as
 * learners. The leader then appends the joint configuration and, once that commits, the new one. A leader that is not
 * in the new configuration steps down when it commits.
 */
export class Membership {
  readonly #raft: Raft;
  readonly #parts: Parts;
  #change: Change | null = null;

  constructor(raft: Raft, parts: Parts) {
    this.#raft = raft;
    this.#parts = parts;
  }

  /** The target voters of the change in progress, or null. */
  get wanted(): readonly NodeId[] | null {
    return this.#change?.voters ?? null;
  }

  /** Starts a change for a client request. This node must be the leader. */
  begin(request: Request, requested: MemberChange): void {
    const { env, log, state } = this.#raft;
    const { leadership } = state;
    if (!leadership) return;
    const current = log.configuration.voters;
    const refusal = this.#refusal(leadership, requested);
    if (refusal) {
      env.reply(request, refusal);
      return;
    }
    const added = requested.add.filter((node) => !current.includes(node));
    const stay = current.filter((node) => !requested.remove.includes(node));
    const voters = [...stay, ...new Set(added)];
    if (added.length === 0 && stay.length === current.length) {
      env.reply(request, { type: "raft.change_ok", members: current });
      return;
    }
    const sinceMs = env.clock.monotonic();
    const untilIndex = log.lastIndex;
    const learning = new Map(added.map((node) => [node, { untilIndex, sinceMs }]));
    this.#change = { request, voters, sinceMs, learning, entered: false };
    env.note("change-begun", { voters });
    leadership.setLearners(
      added.filter((node) => node !== env.self),
      log.lastIndex + 1,
      sinceMs,
    );
    this.#parts.replication.sendProbes();
    this.onProgress();
  }

  /** Called when entries were acknowledged or committed. */
  onProgress(): void {
    const { env, log, state } = this.#raft;
    const { leadership } = state;
    if (!leadership) return;
    const { configuration } = log;
    if (this.#change && !this.#change.entered) this.#enterWhenCaughtUp(this.#change, leadership);
    else if (log.configurationIndex > state.commitIndex) return;
    else if (configuration.next) this.#enterFinal(configuration.next, this.#change?.request);
    else if (!isVoter(configuration, env.self)) this.#parts.stepDown();
  }

  /** Aborts a change that has waited too long for its learners. */
  onTick(): void {
    const { env, settings } = this.#raft;
    const change = this.#change;
    if (!change || change.entered) return;
    const waitedMs = env.clock.monotonic() - change.sinceMs;
    if (waitedMs < CATCH_UP_TIMEOUTS * settings.electionTimeoutMs) return;
    this.#abort(`${[...change.learning.keys()].join(", ")} did not catch up`);
  }

  /** Called when this node loses leadership. */
  abandon(): void {
    if (this.#change && !this.#change.entered) this.#abort("leadership was lost before the change");
    this.#change = null;
  }

  #refusal(leadership: Leadership, { add, remove }: MemberChange): Body | null {
    const { bugs, env, log, state } = this.#raft;
    const { configuration } = log;
    const unknownNode = [...add, ...remove].find(
      (node) => node !== env.self && !env.peers.includes(node),
    );
    if (unknownNode !== undefined)
      return errorReply(12, `${unknownNode} is not a node of this cluster`);
    const stay = [...configuration.voters, ...add].some((node) => !remove.includes(node));
    if (!stay) return errorReply(12, "no member would be left");
    if (this.#change || configuration.next || log.configurationIndex > state.commitIndex) {
      return errorReply(11, "another membership change is in progress");
    }
    // An earlier leader's uncommitted configuration could still take effect (Ongaro, "bug in single-server membership
    // changes", raft-dev, 2015).
    if (state.commitIndex < leadership.firstIndex && !bugs.has("single-server-race")) {
      return errorReply(11, "this leader has not committed an entry of its own term yet");
    }
    return null;
  }

  #enterWhenCaughtUp(change: Change, leadership: Leadership): void {
    const { bugs, log } = this.#raft;
    for (const [node, round] of change.learning)
      this.#checkCatchUp(change, leadership, node, round);
    if (change.learning.size > 0) return;
    leadership.setLearners([], 0, 0);
    change.entered = true;
    const { voters } = log.configuration;
    if (bugs.has("single-server-race") && isSingle(voters, change.voters)) {
      this.#enterFinal(change.voters, change.request);
    } else {
      this.#enter({ voters, next: change.voters });
    }
  }

  /** A learner has caught up when it completes a round in less than an election timeout. */
  #checkCatchUp(change: Change, leadership: Leadership, node: NodeId, round: CatchUp): void {
    const { env, log, settings } = this.#raft;
    if (leadership.of(node).matchIndex < round.untilIndex) return;
    const nowMs = env.clock.monotonic();
    if (nowMs - round.sinceMs < settings.electionTimeoutMs) change.learning.delete(node);
    else change.learning.set(node, { untilIndex: log.lastIndex, sinceMs: nowMs });
  }

  #enterFinal(voters: readonly NodeId[], request: Request | undefined): void {
    this.#change = null;
    this.#enter({ voters, next: null }, request);
  }

  #enter(configuration: Configuration, request?: Request): void {
    const { env, log, state, storage } = this.#raft;
    const command = { op: "configure", configuration } as const;
    const entry = { index: log.lastIndex + 1, term: state.term, command };
    env.note("configuration", { voters: configuration.voters, next: configuration.next });
    if (request) this.#parts.pending.add(entry, request);
    storage.append([entry]);
    storage.whenDurable(this.#parts.onProgress);
  }

  #abort(why: string): void {
    const { env, state } = this.#raft;
    if (this.#change) env.reply(this.#change.request, errorReply(11, why));
    state.leadership?.setLearners([], 0, 0);
    this.#change = null;
  }
}

/** Whether exactly one node is added or removed. */
function isSingle(before: readonly NodeId[], after: readonly NodeId[]): boolean {
  const added = after.filter((node) => !before.includes(node));
  const removed = before.filter((node) => !after.includes(node));
  return added.length + removed.length === 1;
}
