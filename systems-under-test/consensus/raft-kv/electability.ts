import type { NodeId } from "../../../harness/core/ids.ts";
import { hasQuorum, isVoter } from "./configuration.ts";
import type { RaftInvariants } from "./invariants.ts";
import type { LogView } from "./log.ts";
import type { RaftNode } from "./raft-node.ts";

interface Committed {
  readonly index: number;
  readonly term: number;
  readonly by: NodeId;
}

/** A node's state when it last passed the check. */
interface CheckedState {
  readonly program: RaftNode;
  readonly committed: Committed;
  readonly lastIndex: number;
  readonly lastTerm: number;
  readonly configurationIndex: number;
}

/**
 * Checks that no node lacking a committed entry could win an election now. This is Leader Completeness (Raft paper,
 * Figure 3), checked before the election. At any moment, all nodes except a candidate's supporters could stop, so the
 * property must always hold. The check finds a violation at once, not only in the rare run where that happens.
 *
 * For a node that is down, the check uses its last in-memory log, which includes everything on its disk.
 */
export function createElectability(): RaftInvariants {
  const electability = new Electability();
  return { observe: (node, program) => electability.observe(node, program) };
}

class Electability {
  readonly #programs = new Map<NodeId, RaftNode>();
  readonly #checked = new Map<NodeId, CheckedState>();
  #committed: Committed = { index: 0, term: 0, by: "none" };

  /** Checks only the node that just handled an event, because no other node is known to be up. */
  observe(node: NodeId, program: RaftNode): string | null {
    this.#programs.set(node, program);
    const { commitIndex } = program.state;
    if (commitIndex > this.#committed.index)
      this.#committed = { index: commitIndex, term: program.log.termAt(commitIndex), by: node };
    if (this.#isUnchanged(node, program)) return null;
    const supporters = this.#supportersOf(node, program);
    if (supporters) {
      const { by, index, term } = this.#committed;
      const entry = `entry ${index} of term ${term}`;
      const lack =
        by === node
          ? `has lost ${entry}, which it committed itself`
          : `lacks ${entry}, which ${by} committed`;
      return `unsafe-election: ${node} ${lack}, but could be elected by ${supporters.join(" ")}`;
    }
    const { configurationIndex, lastIndex, lastTerm } = program.log;
    const committed = this.#committed;
    this.#checked.set(node, { program, committed, lastIndex, lastTerm, configurationIndex });
    return null;
  }

  #isUnchanged(node: NodeId, program: RaftNode): boolean {
    const last = this.#checked.get(node);
    const { log } = program;
    return (
      last?.program === program &&
      last.committed === this.#committed &&
      last.lastIndex === log.lastIndex &&
      last.lastTerm === log.lastTerm &&
      last.configurationIndex === log.configurationIndex
    );
  }

  /** The quorum that would elect this node although it lacks a committed entry, or null if there is none. */
  #supportersOf(node: NodeId, { log }: RaftNode): readonly NodeId[] | null {
    const { configuration } = log;
    if (holds(log, this.#committed) || !isVoter(configuration, node)) return null;
    const supporters = [...this.#programs].flatMap(([voter, program]) =>
      program.log.admits(log.lastIndex, log.lastTerm) ? [voter] : [],
    );
    return hasQuorum(configuration, (voter) => supporters.includes(voter)) ? supporters : null;
  }
}

function holds(log: LogView, { index, term }: Committed): boolean {
  if (index <= log.baseIndex) return true;
  return index <= log.lastIndex && log.termAt(index) === term;
}
