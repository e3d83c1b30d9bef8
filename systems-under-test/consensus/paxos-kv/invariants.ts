import type { NodeId } from "../../../harness/core/ids.ts";
import type { Vote } from "./messages.ts";
import type { PaxosNode } from "./paxos-node.ts";
import { isFast, nameOf, type Quorums, type Round } from "./rounds.ts";

export interface PaxosInvariants {
  /**
   * Call this after every handler of every node.
   * @returns a description of the first violation, or null. It starts with the invariant's name: `two-values-a-round`,
   * `vote-against-chosen` or `learned-unchosen`.
   */
  observe(node: NodeId, program: PaxosNode): string | null;
}

interface Ballot {
  readonly round: Round;
  readonly name: string;
  readonly voters: Set<NodeId>;
}

/** Checks the invariant behind Paxos (Lamport 2001, section 2.2, P2b) with a global view of all sent votes. */
export function createPaxosInvariants(): PaxosInvariants {
  const programs = new Map<NodeId, PaxosNode>();
  const learned = new Map<PaxosNode, number>();
  /** By slot. */
  const ballots = new Map<number, Ballot[]>();
  const chosen = new Map<number, Ballot>();
  let violation: string | null = null;

  const vote = (node: NodeId, { command, round, slot }: Vote, quorums: Quorums): string | null => {
    const name = nameOf(command);
    const cast = ballots.get(slot) ?? [];
    ballots.set(slot, cast);
    let ballot = cast.find((each) => each.round === round && each.name === name);
    if (ballot === undefined) {
      const other = cast.find((each) => each.round === round);
      if (other && !isFast(round))
        return `two-values-a-round: ${node} voted for ${name} in slot ${slot}, round ${round}, but other nodes voted for ${other.name}`;
      ballot = { round, name, voters: new Set() };
      cast.push(ballot);
    }
    ballot.voters.add(node);
    if (ballot.voters.size === (isFast(round) ? quorums.fast : quorums.accept))
      chosen.set(slot, chosen.get(slot) ?? ballot);
    const decided = chosen.get(slot);
    const later =
      decided && cast.find((it) => it.round >= decided.round && it.name !== decided.name);
    if (!later || (later.round === decided.round && later.voters.size < quorums.fast)) return null;
    return `vote-against-chosen: ${decided.name} was chosen for slot ${slot} in round ${decided.round}, but round ${later.round} has votes for ${later.name}`;
  };

  const compare = (node: NodeId, program: PaxosNode): string | null => {
    const { next } = program.log;
    for (let slot = learned.get(program) ?? 1; slot < next; slot++) {
      const command = program.log.at(slot);
      const name = command && nameOf(command);
      if (name !== chosen.get(slot)?.name)
        return `learned-unchosen: ${node} learned ${name} for slot ${slot}, but ${chosen.get(slot)?.name ?? "nothing"} was chosen`;
    }
    learned.set(program, next);
    return null;
  };

  return {
    observe(node, program) {
      if (programs.get(node) !== program) {
        programs.set(node, program);
        program.onVoted = (cast) => {
          violation ??= vote(node, cast, program.quorums);
        };
      }
      return violation ?? compare(node, program);
    },
  };
}
