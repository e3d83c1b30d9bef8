import type { NodeId } from "../../../../harness/core/ids.ts";
import type { Request } from "../../../../harness/node/program.ts";
import { compareStamps } from "../stamps.ts";
import { hintName } from "../storage.ts";
import type { Key, State } from "../values.ts";
import type { NodeStateTracker } from "./node-state-tracker.ts";
import { isForgettable, knows, type Rules } from "./rules.ts";

/** Checks client replies against the guarantees that earlier replies established. */
export class ClientGuarantees {
  readonly #rules: Rules;
  /** For each key, the merge of all acknowledged writes and, if reads write back, of all read results. */
  readonly #acknowledged = new Map<Key, State>();
  /** For each request, the acknowledged state when the request started. */
  readonly #floors = new Map<string, State | null>();
  /** The keys of which a tombstone was collected. Replicas may then forget their timestamps. */
  readonly collected = new Set<Key>();

  constructor(rules: Rules) {
    this.#rules = rules;
  }

  begin(node: NodeId, request: Request, key: Key): void {
    this.#floors.set(nameOf(node, request), this.#acknowledged.get(key) ?? null);
  }

  /** Checks a read. Returns a violation or null. `isSettled`: the membership has never changed. */
  read(
    node: NodeId,
    { request, key, state }: { request: Request; key: Key; state: State | null },
    isSettled: boolean,
  ): string | null {
    const floor = this.#takeFloor(node, request);
    const { readsAreWritten, readsMeetWrites } = this.#rules;
    if (readsAreWritten && state !== null) this.#record(key, state);
    if (!readsMeetWrites || !isSettled || floor === null || isForgettable(this.#rules, floor))
      return null;
    if (this.collected.has(key) || knows(this.#rules, state, floor)) return null;
    const found = state === null ? "nothing" : JSON.stringify(state);
    return `read-misses-write: ${node} read ${found} for key ${key} after clients had already observed ${JSON.stringify(floor)}`;
  }

  /** Checks an acknowledged write. Returns a violation or null. */
  acknowledge(
    trackers: readonly NodeStateTracker[],
    coordinator: NodeStateTracker,
    change: { readonly request: Request; readonly key: Key; readonly state: State },
    isSettled: boolean,
  ): string | null {
    const { key, request, state } = change;
    const floor = this.#takeFloor(coordinator.node, request);
    this.#record(key, state);
    return (
      this.#tooFew(trackers, coordinator, key, state, isSettled) ??
      (isSettled && !this.collected.has(key)
        ? this.#inThePast(coordinator.node, key, state, floor)
        : null)
    );
  }

  #tooFew(
    trackers: readonly NodeStateTracker[],
    coordinator: NodeStateTracker,
    key: Key,
    state: State,
    isSettled: boolean,
  ): string | null {
    const { sloppy, w } = this.#rules.settings;
    const placement = coordinator.program?.quorum.placement;
    const isHome = (node: NodeId): boolean => placement?.isHome(node, key) ?? false;
    const holders = trackers.filter(
      (tracker) =>
        ((isHome(tracker.node) || !isSettled) &&
          knows(this.#rules, tracker.kept.get(key), state)) ||
        ((sloppy || !isSettled) && this.#holdsHint(tracker, key, state)),
    );
    if (holders.length >= w) return null;
    const names = holders.map(({ node }) => node).join(" ") || "no node";
    return `acknowledged-by-too-few: ${coordinator.node} acknowledged ${JSON.stringify(state)} for key ${key} with w=${w}, but it is durable on ${names}`;
  }

  #holdsHint({ keptHints, program }: NodeStateTracker, key: Key, state: State): boolean {
    const homes = program?.quorum.placement.members ?? [];
    return homes.some((home) =>
      knows(this.#rules, keptHints.get(hintName(home, key))?.state, state),
    );
  }

  #inThePast(node: NodeId, key: Key, state: State, floor: State | null): string | null {
    const { stampsFollowTime, values } = this.#rules;
    if (!stampsFollowTime || values.kind !== "stamped" || floor === null) return null;
    const [own, previous] = [values.stampOf(state), values.stampOf(floor)];
    if (compareStamps(own, previous) > 0) return null;
    return `acknowledged-in-the-past: ${node} acknowledged a write to key ${key} with timestamp ${own.join(" ")}, although ${previous.join(" ")} was acknowledged before the write started`;
  }

  #record(key: Key, state: State): void {
    const before = this.#acknowledged.get(key);
    this.#acknowledged.set(
      key,
      before === undefined ? state : this.#rules.values.merge(before, state),
    );
  }

  #takeFloor(node: NodeId, request: Request): State | null {
    const name = nameOf(node, request);
    const floor = this.#floors.get(name) ?? null;
    this.#floors.delete(name);
    return floor;
  }
}

function nameOf(node: NodeId, { client, id }: Request): string {
  return `${node} ${client}/${id}`;
}
