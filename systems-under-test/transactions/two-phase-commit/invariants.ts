import type { NodeId } from "../../../harness/core/ids.ts";
import type { NodeProgram } from "../../../harness/node/program.ts";
import type { Milestone } from "./shared.ts";
import type { TwoPhaseNode } from "./two-phase-node.ts";

export interface TwoPhaseInvariants {
  /**
   * Call this after every handler of every node.
   * @returns a description of the first violation, or null. It starts with the invariant's name: `vote-not-durable`,
   * `decision-not-durable`, `committed-without-votes`, `committed-undecided`, `decisions-differ`, `prepared-forgotten`,
   * `applied-twice` or `prepared-without-locks`.
   */
  observe(node: NodeId, program: NodeProgram): string | null;
}

/** Checks the properties of atomic commitment (Bernstein, Hadzilacos and Goodman 1987, chapter 7) for one run. */
export function createTwoPhaseInvariants(): TwoPhaseInvariants {
  const invariants = new Invariants();
  return { observe: (node, program) => invariants.observe(node, program as TwoPhaseNode) };
}

class Invariants {
  readonly #programs = new Map<NodeId, TwoPhaseNode>();
  readonly #votes = new Map<string, Set<NodeId>>();
  /** Each transaction's outcome, and the node that reported it first. */
  readonly #decisions = new Map<string, { readonly commit: boolean; readonly by: NodeId }>();
  #violation: string | null = null;

  observe(node: NodeId, program: TwoPhaseNode): string | null {
    if (this.#programs.get(node) !== program) {
      this.#programs.set(node, program);
      program.watcher = (milestone) => {
        this.#violation ??= this.#violationOf(node, milestone);
      };
    }
    return this.#violation ?? withoutLocks(node, program);
  }

  #violationOf(node: NodeId, milestone: Milestone): string | null {
    const { id } = milestone;
    switch (milestone.kind) {
      case "voted": {
        const voters = this.#votes.get(id) ?? new Set();
        this.#votes.set(id, voters.add(node));
        if (milestone.isDurable) return null;
        return `vote-not-durable: ${node} voted yes on ${id} before its prepared record was durable`;
      }
      case "decided": {
        const missing = milestone.participants.find((each) => !this.#votes.get(id)?.has(each));
        if (missing === undefined) return null;
        return `committed-without-votes: ${node} committed ${id} without a yes vote from ${missing}`;
      }
      case "told":
        if (milestone.isDurable) return this.#decide(node, id, true);
        return `decision-not-durable: ${node} announced the commit of ${id} before the decision was durable`;
      case "terminated": {
        const missing = milestone.participants.find((each) => !this.#votes.get(id)?.has(each));
        if (milestone.commit && missing !== undefined)
          return `committed-without-votes: ${node} committed ${id} without a yes vote from ${missing}`;
        return this.#decide(node, id, milestone.commit);
      }
      case "learned":
        if (milestone.commit && !this.#decisions.has(id))
          return `committed-undecided: ${node} committed ${id}, which its coordinator has not decided`;
        return this.#decide(node, id, milestone.commit);
      case "forgotten":
        return `prepared-forgotten: ${id} committed, but ${node}, which voted yes, has no record of it`;
      case "applied-again":
        return `applied-twice: ${node} applied the writes of ${id} a second time`;
    }
  }

  #decide(by: NodeId, id: string, commit: boolean): string | null {
    const known = this.#decisions.get(id);
    if (known === undefined) this.#decisions.set(id, { commit, by });
    if (known === undefined || known.commit === commit) return null;
    const outcomeOf = (it: boolean): string => (it ? "committed" : "aborted");
    return `decisions-differ: ${id} ${outcomeOf(known.commit)} at ${known.by} and ${outcomeOf(commit)} at ${by}`;
  }
}

function withoutLocks(node: NodeId, program: TwoPhaseNode): string | null {
  const found = program.shard.unlocked();
  if (found === null) return null;
  return `prepared-without-locks: ${node} voted yes on ${found.id} but does not hold the lock on key ${found.key}`;
}
