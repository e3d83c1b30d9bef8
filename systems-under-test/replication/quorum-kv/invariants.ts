import type { NodeId } from "../../../harness/core/ids.ts";
import { countOf } from "../../kit/building-blocks/version-vector.ts";
import { ChangeRegistry } from "./invariants/change-registry.ts";
import { eventCounts } from "./invariants/changes-in.ts";
import { ClientGuarantees } from "./invariants/client-guarantees.ts";
import { NodeStateTracker } from "./invariants/node-state-tracker.ts";
import { knows, type Rules, rulesOf } from "./invariants/rules.ts";
import type { QuorumNode } from "./quorum-node.ts";
import { hintName } from "./storage.ts";
import type { Key, State } from "./values.ts";
import type { Watcher } from "./watcher.ts";

export interface QuorumInvariants {
  /**
   * Call this after every handler of every node.
   * @returns a description of the first violation, or null. It starts with the invariant's name. Node state:
   * `name-given-twice` (two writes share a timestamp or dot), `state-goes-back`, `sibling-vanished`, `phantom-events`
   * (events that their own author has lost), `synced-forgotten`, `hint-forgotten`, `hint-dropped`, `not-handed-over`.
   * Client replies: `acknowledged-by-too-few`, `acknowledged-in-the-past`, `read-misses-write`.
   */
  observe(node: NodeId, program: QuorumNode): string | null;
}

/** Creates the invariant checks of quorum-kv for one run. */
export function createQuorumInvariants(): QuorumInvariants {
  let invariants: Invariants | null = null;
  return {
    observe(node, program) {
      invariants ??= new Invariants(rulesOf(program.quorum.settings));
      return invariants.observe(node, program);
    },
  };
}

class Invariants {
  readonly #rules: Rules;
  readonly #changes: ChangeRegistry;
  readonly #clients: ClientGuarantees;
  readonly #trackers = new Map<NodeId, NodeStateTracker>();
  /** Whether the membership has never changed. After a change, quorums need not intersect. */
  #isSettled = true;
  #violation: string | null = null;

  constructor(rules: Rules) {
    this.#rules = rules;
    this.#changes = new ChangeRegistry(rules);
    this.#clients = new ClientGuarantees(rules);
  }

  observe(node: NodeId, program: QuorumNode): string | null {
    let tracker = this.#trackers.get(node);
    if (!tracker) {
      tracker = new NodeStateTracker(node, this.#rules.values);
      this.#trackers.set(node, tracker);
    }
    if (tracker.program === program) tracker.settle();
    else this.#begin(tracker, program);
    return this.#violation;
  }

  /** Starts tracking a new incarnation, which has already recovered its state. */
  #begin(tracker: NodeStateTracker, program: QuorumNode): void {
    this.#report(this.#forgotten(tracker, program));
    tracker.begin(program);
    program.quorum.watched.watcher = this.#watcherOf(tracker);
    for (const other of this.#trackers.values())
      for (const [key, state] of other.current)
        this.#report(this.#unknownEvents(other, key, state));
  }

  #watcherOf(tracker: NodeStateTracker): Watcher {
    const { node } = tracker;
    return {
      onPut: (key, state) => {
        const before = tracker.current.get(key) ?? null;
        this.#report(this.#changes.put(node, key, before, state));
        tracker.put(key, state);
        if (state === null) this.#clients.collected.add(key);
        if (state !== null) this.#report(this.#unknownEvents(tracker, key, state));
      },
      onHint: (to, key, state) => {
        const before = tracker.hints.get(hintName(to, key));
        tracker.putHint({ to, key, state });
        if (state === null && before) this.#report(this.#dropped(tracker, to, key, before.state));
      },
      onBegun: (request, key) => {
        this.#changes.begin(key, request.body);
        this.#clients.begin(node, request, key);
      },
      onRead: (request, key, state) =>
        this.#report(this.#clients.read(node, { request, key, state }, this.#isSettled)),
      onAcknowledged: (request, key, state) => {
        tracker.settle();
        const all = [...this.#trackers.values()];
        const change = { request, key, state };
        this.#report(this.#clients.acknowledge(all, tracker, change, this.#isSettled));
      },
      onMembers: () => {
        this.#isSettled = false;
        this.#report(this.#notHandedOver(tracker));
      },
    };
  }

  /** Checks that synced data survived a restart. */
  #forgotten(tracker: NodeStateTracker, program: QuorumNode): string | null {
    const { kept, keptHints, node } = tracker;
    const { storage } = program.quorum;
    for (const [key, state] of kept)
      if (!this.#clients.collected.has(key) && !knows(this.#rules, storage.get(key), state))
        return `synced-forgotten: ${node} had synced ${JSON.stringify(state)} for key ${key} but restarted with ${JSON.stringify(storage.get(key))}`;
    for (const [name, { key, state, to }] of keptHints)
      if (!tracker.isOpen(name) && !knows(this.#rules, storage.hintFor(to, key), state))
        return `hint-forgotten: ${node} had synced a hint for ${to} on key ${key} but restarted without it`;
    return null;
  }

  /** Checks that each event is known to its author. An author that has lost an event will reuse its dot. */
  #unknownEvents({ node }: NodeStateTracker, key: Key, state: State): string | null {
    const { settings } = this.#rules;
    for (const [kind, counts] of eventCounts(settings, state).entries())
      for (const [author, count] of Object.entries(counts)) {
        const tracker = this.#trackers.get(author);
        if (author === node || tracker === undefined) continue;
        const own = tracker.current.get(key);
        const known = countOf(
          own === undefined ? {} : (eventCounts(settings, own)[kind] ?? {}),
          author,
        );
        if (count > known)
          return `phantom-events: ${node} has ${count} events from ${author} on key ${key}, but ${author} itself has only ${known}`;
      }
    return null;
  }

  /** A hint can be discarded only if it is durable on its target or is kept for the key's current home nodes. */
  #dropped(tracker: NodeStateTracker, to: NodeId, key: Key, state: State): string | null {
    const homes = tracker.program?.quorum.placement.homesOf(key) ?? [];
    const arrived = knows(this.#rules, this.#trackers.get(to)?.kept.get(key), state);
    if (arrived || homes.every((home) => this.#isCovered(tracker, home, key, state))) return null;
    return `hint-dropped: ${tracker.node} discarded its hint for ${to} on key ${key} before ${to} had the data`;
  }

  /** A node that is no longer a home node of a key that it stores must hand the key off. */
  #notHandedOver(tracker: NodeStateTracker): string | null {
    const { hintMs } = this.#rules.settings;
    const placement = tracker.program?.quorum.placement;
    if (!placement || hintMs === 0) return null;
    for (const [key, state] of tracker.current) {
      const homes = placement.homesOf(key);
      if (homes.includes(tracker.node)) continue;
      for (const home of homes)
        if (!this.#isCovered(tracker, home, key, state))
          return `not-handed-over: ${tracker.node} is no longer a replica of key ${key} but has no hint to hand it off to ${home}`;
    }
    return null;
  }

  #isCovered(
    { current, hints, node }: NodeStateTracker,
    home: NodeId,
    key: Key,
    state: State,
  ): boolean {
    const own = home === node ? current.get(key) : hints.get(hintName(home, key))?.state;
    return (
      knows(this.#rules, own, state) ||
      knows(this.#rules, this.#trackers.get(home)?.kept.get(key), state)
    );
  }

  #report(violation: string | null): void {
    this.#violation ??= violation;
  }
}
