import type { NodeId } from "../../../harness/core/ids.ts";
import type { Env } from "../../../harness/node/program.ts";
import type { Handlers } from "../../kit/peers.ts";
import type { Setup } from "../../kit/program-system.ts";
import type { ElectionBug } from "./bugs.ts";
import type { ElectionMessage } from "./messages.ts";
import type { ElectionSettings } from "./settings.ts";

export const HEARTBEAT_TIMER = "heartbeat";
export const SILENCE_TIMER = "silence";

export type ElectionSetup = Setup<ElectionSettings, ElectionBug>;

/** A leader election algorithm. */
export interface Algorithm {
  readonly handlers: Partial<Handlers<ElectionMessage>>;
  /** Starts an election, because no leader was heard from within the timeout. */
  stand(): void;
  /** Sends a heartbeat. */
  beat(): void;
  /** Handles a timer that the algorithm set itself. */
  onTimer?(name: string): void;
  /** Called before the node reports the leader to a client. */
  look?(): void;
}

/** The state that all algorithms share: the current leader and term, as this node sees them. */
export class LeadershipState {
  readonly env: Env;
  readonly setup: ElectionSetup;
  leader: NodeId | null = null;
  term = 0;
  /** A random ID that distinguishes this period of leadership from all others on any node. */
  number: number | null = null;

  constructor(env: Env, setup: ElectionSetup) {
    this.env = env;
    this.setup = setup;
  }

  get isHeld(): boolean {
    return this.leader === this.env.self;
  }

  /** Forgets the leader and restarts the election timer. */
  vacate(): void {
    this.leader = null;
    this.number = null;
    this.env.clearTimer(HEARTBEAT_TIMER);
    this.waitForLeader();
  }

  follow(leader: NodeId, term: number): void {
    if (leader !== this.leader) this.env.note("follows", { leader, term });
    this.vacate();
    this.leader = leader;
    this.term = term;
  }

  take(term: number): void {
    this.env.note("leads", { term });
    this.env.clearTimer(SILENCE_TIMER);
    this.leader = this.env.self;
    this.term = term;
    this.number = this.env.random.below(2 ** 32);
  }

  /** The timeout is randomized so that nodes do not keep starting elections at the same time. */
  waitForLeader(): void {
    const { patienceMs } = this.setup.settings;
    this.env.setTimer(SILENCE_TIMER, this.env.random.between(patienceMs, 2 * patienceMs));
  }

  readonly send = (to: NodeId, message: ElectionMessage): void => this.env.send(to, message);

  broadcast(message: ElectionMessage): void {
    for (const peer of this.env.peers) this.send(peer, message);
  }
}
