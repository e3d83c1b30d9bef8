import type { NodeId } from "../../../harness/core/ids.ts";
import type { Acceptor } from "./acceptor.ts";
import type { Command, PeerMessageOf, Vote } from "./messages.ts";
import { fastOf, isFast, nameOf, nextRound, pickValue, type Round } from "./rounds.ts";
import type { Shared } from "./shared.ts";

/** A slot that is still undecided, as far as the coordinator knows. */
interface Slot {
  /** The latest vote of each node. */
  readonly votes: Map<NodeId, Vote>;
  /** The coordinator's proposal, or null if only clients have proposed, in the fast round. */
  proposal: Command | null;
  /** Whether the slot was already undecided at the last heartbeat. */
  isOld: boolean;
}

/**
 * The Paxos proposer, which also counts votes. Phase 1 runs once for all slots. The node that completes it is the
 * leader, and needs only phase 2 for each command (Lamport 2001, section 3).
 */
export class Coordinator {
  readonly #shared: Shared;
  readonly #acceptor: Acceptor;
  /** The fast round of the coordinator's pair of rounds. */
  #round: Round = 0;
  #role: "none" | "preparing" | "leading" = "none";
  readonly #promises = new Map<NodeId, PeerMessageOf<"promise">>();
  readonly #slots = new Map<number, Slot>();
  /** The first slot after all slots with known votes. */
  #next = 1;
  /** The first slot that is open to the fast round. */
  #open: number | null = null;
  /** The nodes that have responded since the last quorum check. */
  readonly #responded = new Set<NodeId>();

  constructor(shared: Shared, acceptor: Acceptor) {
    this.#shared = shared;
    this.#acceptor = acceptor;
  }

  get role(): "none" | "preparing" | "leading" {
    return this.#role;
  }

  get isLeading(): boolean {
    return this.#role === "leading";
  }

  /** Whether `round` is later than both of the coordinator's rounds. */
  isSupersededBy(round: Round): boolean {
    return this.#role !== "none" && fastOf(round) > this.#round;
  }

  /** Phase 1, in a round after `last`. */
  prepare(last: Round): void {
    const { env, log, nodes, writes } = this.#shared;
    this.stepDown();
    const round = nextRound(Math.max(last, this.#round), env.self, nodes);
    this.#round = round;
    this.#role = "preparing";
    this.#next = log.next;
    env.note("prepare", { round });
    // Persist the round first, so that the node cannot reuse it with different proposals after a crash.
    this.#acceptor.promise(round);
    writes.whenDurable(() => {
      if (round === this.#round) this.#broadcast({ type: "prepare", round, first: log.next });
    });
  }

  stepDown(): void {
    if (this.isLeading) this.#shared.env.note("step-down", { round: this.#round });
    this.#role = "none";
    this.#promises.clear();
    this.#slots.clear();
    this.#responded.clear();
  }

  onPromise(from: NodeId, promise: PeerMessageOf<"promise">): void {
    if (this.#role !== "preparing" || promise.round !== this.#round) return;
    const { log, quorums } = this.#shared;
    log.learn(promise.first, promise.chosen);
    this.#promises.set(from, promise);
    if (this.#promises.size >= quorums.prepare) this.#lead();
  }

  /** Phase 2. */
  propose(command: Command): void {
    this.#proposeIn(this.#next, command);
  }

  onVote(from: NodeId, { command, round, slot }: PeerMessageOf<"vote">): void {
    const { log, quorums } = this.#shared;
    if (!this.isLeading || round - this.#round > 1 || round < this.#round || log.isKnown(slot))
      return;
    const { proposal, votes } = this.#slotAt(slot);
    if ((votes.get(from)?.round ?? 0) > round) return;
    votes.set(from, { round, slot, command });
    const matching = [...votes.values()].filter(
      (vote) => vote.round === round && nameOf(vote.command) === nameOf(command),
    );
    if (matching.length >= (isFast(round) ? quorums.fast : quorums.accept)) {
      this.#slots.delete(slot);
      log.learn(slot, [command]);
    } else if (proposal === null && this.#isCollision([...votes.values()])) this.#recover(slot);
  }

  onResponse(from: NodeId): void {
    this.#responded.add(from);
  }

  /** Whether a quorum has responded since the last call. */
  isFollowed(): boolean {
    const isEnough = this.#responded.size >= this.#shared.quorums.accept;
    this.#responded.clear();
    return isEnough;
  }

  /** Sends heartbeats, and retries the slots that have been undecided since the previous heartbeat. */
  onHeartbeat(): void {
    const { log } = this.#shared;
    this.#broadcast({ type: "heartbeat", round: this.#round, open: this.#open });
    for (let at = log.next; at < this.#next; at++) {
      if (log.isKnown(at)) continue;
      const slot = this.#slotAt(at);
      if (slot.isOld) this.#retry(at, slot);
      slot.isOld = true;
    }
  }

  #lead(): void {
    const { env, log, settings } = this.#shared;
    const votes = [...this.#promises.values()].flatMap((promise) => promise.votes);
    this.#role = "leading";
    env.note("leader", { round: this.#round });
    const last = Math.max(0, ...votes.map(({ slot }) => slot));
    for (let at = log.next; at <= last; at++)
      if (!log.isKnown(at))
        this.#proposeIn(at, this.#pick(votes.filter(({ slot }) => slot === at)));
    this.#next = Math.max(this.#next, log.next, last + 1);
    this.#open = settings.fast ? this.#next : null;
    this.onHeartbeat();
  }

  #proposeIn(at: number, command: Command): void {
    const slot = this.#slotAt(at);
    slot.proposal = command;
    this.#broadcast({ type: "accept", round: this.#round + 1, slot: at, command });
  }

  #pick(votes: readonly Vote[]): Command {
    const { bugs } = this.#shared;
    if (bugs.has("ignore-highest-round") && votes[0] !== undefined) return votes[0].command;
    return pickValue(votes);
  }

  /** Whether a quorum has voted in the fast round, and no value can get enough votes any more. */
  #isCollision(votes: readonly Vote[]): boolean {
    const { nodes, quorums } = this.#shared;
    if (votes.length < quorums.prepare) return false;
    const best = nameOf(pickValue(votes));
    const most = votes.filter(({ command }) => nameOf(command) === best).length;
    return most + nodes.length - votes.length < quorums.fast;
  }

  /** Recovers from a collision, using the fast round's votes as the phase 1 replies (Lamport 2006, section 3.2). */
  #recover(at: number): void {
    this.#shared.env.note("collision", { slot: at });
    this.#proposeIn(at, this.#pick([...this.#slotAt(at).votes.values()]));
  }

  #retry(at: number, { proposal, votes }: Slot): void {
    const { nodes, quorums, send } = this.#shared;
    if (proposal === null && votes.size >= quorums.prepare) {
      this.#recover(at);
      return;
    }
    const round = proposal === null ? this.#round : this.#round + 1;
    const command = proposal ?? { op: "noop" };
    for (const node of nodes)
      if (votes.get(node)?.round !== round)
        send(node, { type: "accept", round, slot: at, command });
  }

  #slotAt(at: number): Slot {
    const slot = this.#slots.get(at) ?? { votes: new Map(), proposal: null, isOld: false };
    this.#slots.set(at, slot);
    this.#next = Math.max(this.#next, at + 1);
    return slot;
  }

  #broadcast(message: Parameters<Shared["send"]>[1]): void {
    for (const node of this.#shared.nodes) this.#shared.send(node, message);
  }
}
