import { assertNever } from "../../../harness/core/assert.ts";
import type { NodeId } from "../../../harness/core/ids.ts";
import { type Body, errorReply } from "../../../harness/node/message.ts";
import type {
  DiskContents,
  Env,
  NodeProgram,
  NodeView,
  Request,
  TimerName,
} from "../../../harness/node/program.ts";
import { LAZY_SYNC_TIMER } from "../../kit/durable-writes.ts";
import { type Handlers, Peers } from "../../kit/peers.ts";
import { RecentRequests, requestName } from "../../kit/recent-requests.ts";
import { ANTI_ENTROPY_TIMER } from "./anti-entropy.ts";
import { HINT_TIMER } from "./hints.ts";
import { GOSSIP_TIMER } from "./membership.ts";
import { type PeerMessage, peerMessageSchema } from "./messages.ts";
import type { Quorum } from "./node.ts";
import { createParts, type Parts, type QuorumSetup } from "./parts.ts";
import { parseRequest } from "./requests.ts";
import { TOMBSTONE_TIMER } from "./tombstones.ts";

/**
 * One node of a leaderless store (DeCandia et al., "Dynamo: Amazon's highly available key-value store", 2007). Any node
 * can coordinate any request. This class dispatches events to the node's components.
 */
export class QuorumNode implements NodeProgram {
  readonly #parts: Parts;
  readonly #peers: Peers<PeerMessage>;
  readonly #requests = new RecentRequests();
  #started = false;

  constructor(env: Env, setup: QuorumSetup) {
    this.#parts = createParts(env, setup, (body) => this.onMessage(env.self, body));
    this.#peers = new Peers(env, peerMessageSchema, this.#handlers());
  }

  /** The node's shared state, exposed for invariants and tests. */
  get quorum(): Quorum {
    return this.#parts.quorum;
  }

  onStart(recovered: DiskContents): void {
    const { antiEntropy, hints, membership, quorum, tombstones } = this.#parts;
    quorum.storage.recover(recovered);
    membership.start();
    antiEntropy.start();
    hints.start();
    tombstones.start();
    quorum.storage.writes.whenDurable(() => {
      this.#started = true;
    });
  }

  onMessage(from: NodeId, body: Body): void {
    this.#peers.receive(from, body);
  }

  onRequest(request: Request): void {
    const { membership, quorum, reads, writes } = this.#parts;
    const { env, placement, storage, values } = quorum;
    if (this.#requests.isRepeated(requestName(request))) {
      env.note("request-repeated", { client: request.client });
      return;
    }
    const parsed = parseRequest(request.body, values);
    // Timestamps include the boot number, so it must be durable before the node serves requests.
    if (parsed.kind !== "refused" && !this.#started) {
      env.reply(request, errorReply(11, `${env.self} is starting`));
      return;
    }
    switch (parsed.kind) {
      case "refused":
        env.reply(request, parsed.reply);
        break;
      case "read":
        reads.begin(request, parsed.key);
        break;
      case "change":
        writes.begin(request, parsed.key);
        break;
      case "members":
        env.reply(request, {
          type: "quorum.members_ok",
          members: placement.members,
          epoch: storage.members?.epoch ?? 0,
        });
        break;
      case "change-members":
        membership.begin(request, parsed);
        break;
      default:
        assertNever(parsed);
    }
  }

  onTimer(name: TimerName): void {
    const { announcements, antiEntropy, fetches, hints, membership, quorum } = this.#parts;
    const { replications, tombstones } = this.#parts;
    if (name === ANTI_ENTROPY_TIMER) antiEntropy.onTimer();
    else if (name === HINT_TIMER) hints.onTimer();
    else if (name === TOMBSTONE_TIMER) tombstones.onTimer();
    else if (name === GOSSIP_TIMER) membership.onTimer();
    else if (name === LAZY_SYNC_TIMER) quorum.storage.writes.onLazySyncTimer();
    else for (const rounds of [fetches, replications, announcements]) rounds.onTimer(name);
  }

  inspect(): NodeView {
    const { fetches, quorum, replications } = this.#parts;
    const { env, placement, storage } = quorum;
    return {
      role: placement.members.includes(env.self) ? "member" : "outside",
      leader: false,
      members: placement.members,
      epoch: storage.members?.epoch ?? 0,
      boot: storage.boot,
      keys: storage.states.size,
      hints: storage.hintCount,
      openRounds: fetches.openCount + replications.openCount,
    };
  }

  #handlers(): Handlers<PeerMessage> {
    const { announcements, antiEntropy, fetches, hints, quorum, replica } = this.#parts;
    const { membership, replications } = this.#parts;
    const response = (to: NodeId, message: PeerMessage): void => this.#peers.send(to, message);
    return {
      fetch: (from, { id, key }) =>
        replica.fetch(key, (state) => response(from, { type: "fetched", id, state })),
      fetched: (from, { id, state }) => fetches.onResponse(id, from, state),
      replicate: (from, message) =>
        replica.replicate(message, (newest) =>
          response(from, { type: "replicated", id: message.id, newest }),
        ),
      replicated: (from, { id, newest }) => replications.onResponse(id, from, newest),
      repair: (_, { entries }) => {
        for (const { key, state } of entries) replica.repair(key, state);
      },
      compare: (from, { level }) => antiEntropy.onCompare(from, level),
      leaves: (from, message) => antiEntropy.onLeaves(from, message),
      hand_over: (from, { id, key, state }) =>
        replica.takeHint(key, state, () => quorum.env.send(from, { type: "handed_over", id })),
      handed_over: (_, { id }) => hints.onHandedOver(id),
      members: (from, { id, members }) =>
        membership.onMembers(members, () => response(from, { type: "members_ok", id })),
      members_ok: (from, { id }) => announcements.onResponse(id, from, null),
    };
  }
}
