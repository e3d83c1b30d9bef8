import type { NodeId } from "../../../../harness/core/ids.ts";
import type { Env } from "../../../../harness/node/program.ts";
import type { Connections } from "../../../kit/connections.ts";
import type { Setup } from "../../../kit/program-system.ts";
import type { CoordinationBug } from "../bugs.ts";
import type { Command } from "../command.ts";
import type { CoordinationSettings } from "../settings.ts";
import type { History } from "./history.ts";
import type { ZabMessage } from "./messages.ts";

export type CoordinationSetup = Setup<CoordinationSettings, CoordinationBug>;

/** A node's current role: looking, leading or following. */
export interface ZabRole {
  /** Whether the node can serve clients. */
  readonly isReady: boolean;
  onMessage(from: NodeId, message: ZabMessage): void;
  /** Called when the connection to `node` has closed. */
  onClosed(node: NodeId): void;
  /** Proposes a change. If it commits, it arrives through {@link ZabContext.deliver}. */
  propose(command: Command): void;
}

/** The state that all roles share, and the methods that switch between roles. */
export interface ZabContext {
  readonly env: Env;
  readonly setup: CoordinationSetup;
  readonly history: History;
  readonly connections: Connections;
  /** The number of nodes in a majority. */
  readonly majority: number;
  readonly part: ZabRole | null;
  look(): void;
  lead(): void;
  follow(leader: NodeId): void;
  send(to: NodeId, message: ZabMessage): void;
  /** Delivers all changes up to `zxid`, which are committed. */
  deliver(zxid: number): void;
  /** Adopts the leader's history from the point where the local history diverges. */
  adoptHistory(message: ZabMessage & { readonly type: "new-leader" }): void;
  /** Called when a follower reports activity on these sessions. */
  onSessions(alive: readonly number[]): void;
}
