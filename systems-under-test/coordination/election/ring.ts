import type { NodeId } from "../../../harness/core/ids.ts";
import type { Algorithm, LeadershipState } from "./leadership.ts";
import type { Ranks } from "./ranks.ts";

/**
 * Ring election (Chang and Roberts, "An improved algorithm for decentralized extrema-finding in circular configurations
 * of processes", CACM, 1979). Each node forwards only candidates that outrank it, and a node whose own name returns
 * becomes leader. A node that does not acknowledge in time is skipped, to tolerate failures.
 */
export class Ring implements Algorithm {
  readonly #leadership: LeadershipState;
  readonly #ranks: Ranks;
  /** For each unacknowledged candidate, how many positions ahead in the ring it was sent. */
  readonly #inFlight = new Map<NodeId, { readonly places: number; readonly hops: number }>();
  /** Whether this node's own name is circulating, so that lower candidates can be dropped. */
  #isParticipant = false;

  constructor(leadership: LeadershipState, ranks: Ranks) {
    this.#leadership = leadership;
    this.#ranks = ranks;
  }

  readonly handlers: Algorithm["handlers"] = {
    leads: (from, { term }) => {
      this.#endElection();
      this.#ranks.onLeader(from, term);
    },
    pass: (from, { candidate, hops }) => {
      const { env, send } = this.#leadership;
      send(from, { type: "passed", candidate });
      if (candidate === env.self) this.#win();
      else if (this.#ranks.isAbove(candidate, env.self)) this.#pass(candidate, hops + 1, 1);
      else if (!this.#isParticipant) this.#enter();
    },
    passed: (_, { candidate }) => {
      this.#inFlight.delete(candidate);
    },
  };

  stand(): void {
    const { bugs } = this.#leadership.setup;
    this.#leadership.vacate();
    if (!bugs.has("participant-flag-never-cleared") || !this.#isParticipant) this.#enter();
  }

  beat(): void {
    this.#ranks.beat();
  }

  /** The candidate was not acknowledged in time, so try the next node in the ring. */
  onTimer(candidate: NodeId): void {
    const way = this.#inFlight.get(candidate);
    if (way !== undefined) this.#pass(candidate, way.hops, way.places + 1);
  }

  #enter(): void {
    this.#isParticipant = true;
    this.#pass(this.#leadership.env.self, 0, 1);
  }

  #pass(candidate: NodeId, hops: number, places: number): void {
    const { env, send, setup } = this.#leadership;
    const { order } = this.#ranks;
    const next = order[(order.indexOf(env.self) + places) % order.length] as NodeId;
    this.#inFlight.delete(candidate);
    // Without this limit, a crashed candidate's name would circulate forever.
    if (hops > order.length) return;
    if (next === env.self) {
      if (candidate === env.self) this.#win();
      return;
    }
    this.#inFlight.set(candidate, { places, hops });
    send(next, { type: "pass", candidate, hops });
    env.setTimer(candidate, setup.settings.patienceMs / 8);
  }

  #win(): void {
    this.#endElection();
    this.#ranks.lead();
  }

  #endElection(): void {
    if (!this.#leadership.setup.bugs.has("participant-flag-never-cleared"))
      this.#isParticipant = false;
  }
}
