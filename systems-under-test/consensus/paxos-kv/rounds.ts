import type { NodeId } from "../../../harness/core/ids.ts";
import type { PaxosBug } from "./bugs.ts";
import type { Command, Vote } from "./messages.ts";
import type { PaxosSettings } from "./settings.ts";

/**
 * A round number as in "Fast Paxos" (Lamport 2006), called a ballot in "The Part-Time Parliament". 0 precedes all
 * rounds. Each node owns pairs of consecutive rounds. In the even (fast) round, acceptors vote directly for client
 * requests. In the odd (classic) round, they vote for the owner's proposals.
 */
export type Round = number;

export const isFast = (round: Round): boolean => round % 2 === 0;
/** The fast round of the pair that contains `round`. A promise covers both rounds of a pair. */
export const fastOf = (round: Round): Round => round - (round % 2);

/** The first fast round after `round` that `self` owns. */
export function nextRound(round: Round, self: NodeId, nodes: readonly NodeId[]): Round {
  const next = fastOf(round) / 2 + 1;
  const ahead = nodes.indexOf(self) - (next % nodes.length);
  return 2 * (next + (ahead < 0 ? ahead + nodes.length : ahead));
}

/** Quorum sizes. */
export interface Quorums {
  /** To start a round (phase 1). */
  readonly prepare: number;
  /** To choose a value in a classic round. */
  readonly accept: number;
  /** To choose a value in a fast round. */
  readonly fast: number;
}

/**
 * Phase 1 must discover every chosen value, so its quorum must intersect every phase 2 quorum (Howard, Malkhi and
 * Spiegelman, "Flexible Paxos", 2016) and the intersection of any two fast quorums (Lamport 2006, section 2.2).
 */
export function quorumsOf(
  nodeCount: number,
  { quorums }: Pick<PaxosSettings, "quorums">,
  bugs: ReadonlySet<PaxosBug> = new Set(),
): Quorums {
  const half = Math.floor(nodeCount / 2);
  const accept = quorums === "flexible" && nodeCount > 3 ? half : half + 1;
  const prepare = bugs.has("disjoint-quorums") ? half + 1 : nodeCount - accept + 1;
  const fast = Math.floor((2 * nodeCount - prepare) / 2) + 1;
  return { accept, prepare, fast: bugs.has("small-fast-quorum") ? accept : fast };
}

const NOTHING: Command = { op: "noop" };

/**
 * Picks the value to propose for a slot from a quorum's votes: the most frequent value of the latest round. If a value
 * was chosen in a fast round, it has the most votes in every quorum (Lamport 2006, section 2.2, rule for picking a
 * value).
 */
export function pickValue(votes: readonly Vote[]): Command {
  const latest = Math.max(...votes.map(({ round }) => round));
  const counts = new Map<string, number>();
  let picked = NOTHING;
  let most = 0;
  for (const { command, round } of votes) {
    if (round !== latest) continue;
    const name = nameOf(command);
    const count = (counts.get(name) ?? 0) + 1;
    counts.set(name, count);
    if (count <= most) continue;
    most = count;
    picked = command;
  }
  return picked;
}

/** Identifies a command. Duplicates of a request have the same name. */
export function nameOf(command: Command): string {
  return command.op === "noop" ? "noop" : `${command.client}/${command.id}`;
}
