import type { NodeId } from "../../../harness/core/ids.ts";
import type { Env } from "../../../harness/node/program.ts";
import { keyPosition } from "../../kit/building-blocks/key-position.ts";
import type { TwoPhaseBug } from "./bugs.ts";
import type { WriteAheadLog } from "./log.ts";
import type { PeerMessage } from "./messages.ts";
import type { TwoPhaseSettings } from "./settings.ts";

/** Transaction events that the invariants observe. */
export type Milestone =
  | { readonly kind: "voted"; readonly id: string; readonly isDurable: boolean }
  | { readonly kind: "decided"; readonly id: string; readonly participants: readonly NodeId[] }
  /** The coordinator has sent a commit decision. */
  | { readonly kind: "told"; readonly id: string; readonly isDurable: boolean }
  /** Three-phase commit: a participant has decided because the coordinator is unreachable. */
  | {
      readonly kind: "terminated";
      readonly id: string;
      readonly commit: boolean;
      readonly participants: readonly NodeId[];
    }
  | { readonly kind: "learned"; readonly id: string; readonly commit: boolean }
  | { readonly kind: "applied-again"; readonly id: string }
  /** The transaction committed, but the participant has no prepared record of it. */
  | { readonly kind: "forgotten"; readonly id: string };

/** The state that the coordinator and the participant of one node share. */
export interface Shared {
  readonly env: Env;
  readonly settings: TwoPhaseSettings;
  readonly bugs: ReadonlySet<TwoPhaseBug>;
  readonly log: WriteAheadLog;
  /** `to` can be the node itself. */
  readonly send: (to: NodeId, message: PeerMessage) => void;
  readonly mark: (milestone: Milestone) => void;
}

/** The node that owns a key. */
export function homeOf(key: string, nodes: readonly NodeId[]): NodeId {
  return nodes[keyPosition(key) % nodes.length] as NodeId;
}
