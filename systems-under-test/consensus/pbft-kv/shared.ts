import type { NodeId } from "../../../harness/core/ids.ts";
import type { Env } from "../../../harness/node/program.ts";
import type { DurableWrites } from "../../kit/durable-writes.ts";
import type { PbftBug } from "./bugs.ts";
import type { PeerMessage } from "./messages.ts";
import type { PbftSettings } from "./settings.ts";

/** The state that the components of one node share. */
export interface Shared {
  readonly env: Env;
  readonly settings: PbftSettings;
  readonly bugs: ReadonlySet<PbftBug>;
  /** All nodes, in the same order on every node. */
  readonly nodes: readonly NodeId[];
  readonly sizes: Sizes;
  readonly writes: DurableWrites;
  /** The view that the node is in or is changing to. */
  readonly at: {
    view: number;
    isActive: boolean;
    /** The last sequence number fixed by the view change. The primary proposes only later ones. */
    settled: number;
  };
  readonly send: (to: NodeId, message: PeerMessage) => void;
  /** Sends to all nodes, including this one. */
  readonly sendAll: (message: PeerMessage) => void;
}

/** Quorum sizes. */
export interface Sizes {
  /** f + 1: any set of this size includes an honest node. */
  readonly witnesses: number;
  /** Any two sets of this size share an honest node. */
  readonly quorum: number;
}

export function sizesOf(
  nodeCount: number,
  { liars }: Pick<PbftSettings, "liars">,
  bugs: ReadonlySet<PbftBug> = new Set(),
): Sizes {
  const faulty = liars === "none" ? 0 : Math.floor((nodeCount - 1) / 3);
  const witnesses = faulty + 1;
  const quorum = Math.floor((nodeCount + faulty) / 2) + 1;
  return { witnesses, quorum: bugs.has("small-quorum") ? witnesses : quorum };
}

export function primaryOf(view: number, nodes: readonly NodeId[]): NodeId {
  return nodes[view % nodes.length] as NodeId;
}
