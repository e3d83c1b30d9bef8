import type { NodeId } from "../../../harness/core/ids.ts";
import type { Body } from "../../../harness/node/message.ts";
import type {
  DiskContents,
  Env,
  NodeProgram,
  NodeView,
  Request,
  TimerName,
} from "../../../harness/node/program.ts";
import { type Handlers, Peers } from "../../kit/peers.ts";
import { createBully } from "./bully.ts";
import {
  type Algorithm,
  type ElectionSetup,
  HEARTBEAT_TIMER,
  LeadershipState,
  SILENCE_TIMER,
} from "./leadership.ts";
import { type ElectionMessage, messageSchema } from "./messages.ts";
import { Quorum } from "./quorum.ts";
import { Ranks } from "./ranks.ts";
import { Ring } from "./ring.ts";

/** No-op handlers for the messages that belong to other algorithms. */
const IGNORED = Object.fromEntries(
  messageSchema.options.map(({ shape }) => [shape.type.value, () => {}]),
) as unknown as Handlers<ElectionMessage>;

/** A node that takes part in leader election and reports the current leader to clients. */
export class ElectionNode implements NodeProgram {
  readonly #leadership: LeadershipState;
  #algorithm: Algorithm | null = null;
  #peers: Peers<ElectionMessage> | null = null;

  constructor(env: Env, setup: ElectionSetup) {
    this.#leadership = new LeadershipState(env, setup);
  }

  /** Exposed for invariants. Null if the algorithm is not `quorum` or the node has not started. */
  get quorum(): Quorum | null {
    return this.#algorithm instanceof Quorum ? this.#algorithm : null;
  }

  onStart(recovered: DiskContents): void {
    const algorithm = createAlgorithm(this.#leadership, recovered);
    const handlers = { ...IGNORED, ...algorithm.handlers } as Handlers<ElectionMessage>;
    this.#algorithm = algorithm;
    this.#peers = new Peers(this.#leadership.env, messageSchema, handlers);
    this.#leadership.waitForLeader();
  }

  onMessage(from: NodeId, body: Body): void {
    this.#peers?.receive(from, body);
  }

  onRequest(request: Request): void {
    const { env, setup } = this.#leadership;
    if (request.body.type !== "leader") {
      const text = `election does not support '${request.body.type}' requests; use leader`;
      env.reply(request, { type: "error", code: 10, text });
      return;
    }
    this.#algorithm?.look?.();
    const { leader, number, term } = this.#leadership;
    if (leader === null) {
      env.reply(request, { type: "error", code: 11, text: `${env.self} does not know the leader` });
      return;
    }
    const fence = setup.settings.fencing ? { term } : {};
    env.reply(request, { type: "leader_ok", leader, office: number, ...fence });
  }

  onTimer(name: TimerName): void {
    if (name === HEARTBEAT_TIMER) this.#algorithm?.beat();
    else if (name === SILENCE_TIMER) this.#algorithm?.stand();
    else this.#algorithm?.onTimer?.(name);
  }

  inspect(): NodeView {
    const { isHeld, leader, term } = this.#leadership;
    const role = isHeld ? "leader" : leader === null ? "candidate" : "follower";
    return { role, leader: isHeld, term, leaderHint: leader };
  }
}

function createAlgorithm(leadership: LeadershipState, recovered: DiskContents): Algorithm {
  const { algorithm } = leadership.setup.settings;
  if (algorithm === "quorum") return new Quorum(leadership, recovered);
  const ranks = new Ranks(leadership, recovered);
  return algorithm === "bully" ? createBully(leadership, ranks) : new Ring(leadership, ranks);
}
