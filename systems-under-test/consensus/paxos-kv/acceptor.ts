import { z } from "zod";
import type { NodeId } from "../../../harness/core/ids.ts";
import type { DiskContents } from "../../../harness/node/program.ts";
import { readRecords } from "../../kit/read-records.ts";
import { type Command, type PeerMessageOf, type Vote, voteSchema } from "./messages.ts";
import { fastOf, type Round } from "./rounds.ts";
import type { Shared } from "./shared.ts";

const FILE = "votes";
const recordSchema = z.union([voteSchema, z.object({ promised: z.number() })]);

/** The Paxos acceptor. It must sync each promise and vote to disk before sending it. */
export class Acceptor {
  readonly #shared: Shared;
  /** The latest vote per slot. Votes for slots known to be decided are no longer needed. */
  readonly #votes = new Map<number, Vote>();
  #promised: Round = 0;
  /** The first slot in which it may vote directly for client requests, or null if it may not. */
  #open: number | null = null;

  constructor(shared: Shared) {
    this.#shared = shared;
  }

  /** The acceptor does not vote in earlier rounds. Always a fast round. */
  get promised(): Round {
    return this.#promised;
  }

  get votes(): ReadonlyMap<number, Vote> {
    return this.#votes;
  }

  /** @throws HarnessError if a record on disk is invalid. */
  recover(recovered: DiskContents): void {
    for (const record of readRecords("paxos-kv", recovered, FILE, recordSchema)) {
      if ("slot" in record) this.#votes.set(record.slot, record);
      else if (!this.#shared.bugs.has("forget-promise")) this.#promised = record.promised;
    }
  }

  /** Returns false if a later round was already promised. */
  promise(round: Round): boolean {
    const requested = fastOf(round);
    if (requested > this.#promised) {
      this.#promised = requested;
      this.#open = null;
      this.#write({ promised: requested });
    }
    return requested === this.#promised;
  }

  onPrepare(from: NodeId, { first, round }: PeerMessageOf<"prepare">): void {
    const { bugs, log, send, writes } = this.#shared;
    for (const slot of this.#votes.keys()) if (slot < log.next) this.#votes.delete(slot);
    const chosen = log.from(first);
    const open = [...this.#votes.values()].filter(({ slot }) => slot >= first);
    const votes = bugs.has("one-ballot-variable") ? open.map((vote) => ({ ...vote, round })) : open;
    writes.whenDurable(() => send(from, { type: "promise", round, first, chosen, votes }));
  }

  /** Handles a proposal in the promised round. For a decided slot, it replies with the chosen value. */
  onAccept(from: NodeId, { command, round, slot }: PeerMessageOf<"accept">): void {
    const vote = this.#votes.get(slot);
    const chosen = this.#shared.log.at(slot);
    // Promises exclude other owners' earlier rounds. The same owner's classic round supersedes its fast round.
    const isNew = vote === undefined || vote.round < round || fastOf(vote.round) !== fastOf(round);
    if (chosen !== undefined) this.#sendVote(from, { round, slot, command: chosen });
    else if (isNew) this.#vote(from, { round, slot, command });
    else if (vote.round === round) this.#sendVote(from, vote);
  }

  /** Allows direct votes for client requests from this slot on, in the promised round. */
  open(slot: number | null): void {
    this.#open = slot;
  }

  /** Votes for a client's command in the first locally free slot. Returns false if no fast round is open. */
  onRequest(owner: NodeId, command: Command): boolean {
    if (this.#open === null) return false;
    let slot = Math.max(this.#open, this.#shared.log.next);
    while ((this.#votes.get(slot)?.round ?? 0) >= this.#promised) slot++;
    this.#open = slot + 1;
    this.#vote(owner, { round: this.#promised, slot, command });
    return true;
  }

  #vote(owner: NodeId, vote: Vote): void {
    this.#votes.set(vote.slot, vote);
    this.#write(vote);
    this.#sendVote(owner, vote);
  }

  #sendVote(owner: NodeId, vote: Vote): void {
    const { onVoted, send, writes } = this.#shared;
    writes.whenDurable(() => {
      onVoted(vote);
      send(owner, { type: "vote", ...vote });
    });
  }

  #write(record: z.infer<typeof recordSchema>): void {
    this.#shared.env.disk.append(FILE, record);
    this.#shared.writes.add();
  }
}
