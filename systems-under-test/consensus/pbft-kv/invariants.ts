import type { NodeId } from "../../../harness/core/ids.ts";
import type { NodeProgram } from "../../../harness/node/program.ts";
import type { Execution } from "./execution.ts";
import { PbftNode } from "./pbft-node.ts";
import { digestOf } from "./signatures.ts";

export interface PbftInvariants {
  /**
   * Call this after every handler of every honest node.
   * @returns a description of the first violation, or null. It starts with the invariant's name:
   * `prepared-differently`, `executed-differently` or `states-differ`.
   */
  observe(node: NodeId, program: NodeProgram): string | null;
}

/** Checks that the honest nodes agree (Castro and Liskov 1999, sections 4.2 to 4.4). */
export function createPbftInvariants(): PbftInvariants {
  /** The first digest observed for each invariant and subject. */
  const known = new Map<string, { readonly digest: number; readonly node: NodeId }>();
  const seen = new WeakMap<
    PbftNode,
    Pick<PbftNode, "prepared"> & Pick<Execution, "executed" | "lastState">
  >();
  const agree = (name: string, about: string, node: NodeId, digest: number): string | null => {
    const first = known.get(`${name} ${about}`) ?? { digest, node };
    known.set(`${name} ${about}`, first);
    return first.digest === digest
      ? null
      : `${name}: ${first.node} and ${node} disagree on ${about}`;
  };
  return {
    observe(node, program) {
      if (!(program instanceof PbftNode)) return null;
      const { prepared } = program;
      const { executed, lastState } = program.execution;
      const before = seen.get(program) ?? { executed: 0, lastState: null, prepared: null };
      if (
        executed === before.executed &&
        lastState === before.lastState &&
        prepared === before.prepared
      )
        return null;
      seen.set(program, { executed, lastState, prepared });
      for (let seq = before.executed + 1; seq <= executed; seq++) {
        const batch = program.execution.at(seq);
        const violation =
          batch && agree("executed-differently", `sequence number ${seq}`, node, digestOf(batch));
        if (violation) return violation;
      }
      if (lastState && lastState !== before.lastState) {
        const about = `the state after sequence number ${lastState.seq}`;
        const violation = agree("states-differ", about, node, lastState.digest);
        if (violation) return violation;
      }
      if (!prepared || prepared === before.prepared) return null;
      const about = `sequence number ${prepared.seq} in view ${prepared.view}`;
      return agree("prepared-differently", about, node, digestOf(prepared.batch));
    },
  };
}
