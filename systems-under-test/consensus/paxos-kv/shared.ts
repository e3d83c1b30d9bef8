import type { NodeId } from "../../../harness/core/ids.ts";
import type { Env } from "../../../harness/node/program.ts";
import type { DurableWrites } from "../../kit/durable-writes.ts";
import type { PaxosBug } from "./bugs.ts";
import type { ChosenLog } from "./chosen-log.ts";
import type { PeerMessage, Vote } from "./messages.ts";
import type { Quorums } from "./rounds.ts";
import type { PaxosSettings } from "./settings.ts";

/** The state that the components of one node share. */
export interface Shared {
  readonly env: Env;
  readonly settings: PaxosSettings;
  readonly bugs: ReadonlySet<PaxosBug>;
  /** All nodes, in the same order on every node. */
  readonly nodes: readonly NodeId[];
  readonly quorums: Quorums;
  readonly writes: DurableWrites;
  readonly log: ChosenLog;
  /** Called just before a vote is sent, which is when the vote starts to count. */
  readonly onVoted: (vote: Vote) => void;
  /** `to` can be the node itself. */
  readonly send: (to: NodeId, message: PeerMessage) => void;
}
