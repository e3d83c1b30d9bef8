import type { NodeId } from "../../../harness/core/ids.ts";
import type { Request } from "../../../harness/node/program.ts";
import type { Key, State } from "./values.ts";

/** Observes the node events that invariants need. A watcher must not modify anything. */
export interface Watcher {
  /** The node has stored a new state for a key, or deleted the key (null). */
  onPut(key: Key, state: State | null): void;
  /** The node has stored a hint for another node, or deleted it (null). */
  onHint(to: NodeId, key: Key, state: State | null): void;
  /** The node has started to coordinate a client request. */
  onBegun(request: Request, key: Key): void;
  /** The node is returning this state for a read. */
  onRead(request: Request, key: Key, state: State | null): void;
  /** The node is acknowledging this write. */
  onAcknowledged(request: Request, key: Key, state: State): void;
  /** The node has adopted a new member list and created the hints for the keys that it hands off. */
  onMembers(): void;
}

/** Holds a node's watcher, which is null unless invariants are being checked. */
export interface Watched {
  watcher: Watcher | null;
}
