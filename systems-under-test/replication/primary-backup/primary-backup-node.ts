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
import { LAZY_SYNC_TIMER } from "../../kit/durable-writes.ts";
import { Peers } from "../../kit/peers.ts";
import { RecentRequests, requestName } from "../../kit/recent-requests.ts";
import { Clients } from "./clients.ts";
import { Failover } from "./failover.ts";
import { type Message, messageSchema, type View } from "./messages.ts";
import { Replica } from "./replica.ts";
import { Replication, type Shared } from "./replication.ts";
import { type PrimaryBackupSetup, TICK_MS } from "./settings.ts";
import { RAFT_TIMER_PREFIX, ViewService } from "./views.ts";

const TICK_TIMER = "tick";

/** One node of a primary-backup store. This class dispatches events to the node's components. */
export class PrimaryBackupNode implements NodeProgram {
  /** Exposed for invariants. */
  readonly shared: Shared;
  readonly #env: Env;
  readonly #peers: Peers<Message>;
  readonly #views: ViewService;
  readonly #clients: Clients;
  /** A client gets one reply, even if the network duplicates it on the way to this node. */
  readonly #responded = new RecentRequests();
  #replication: Replication | null = null;
  /** The number of disk writes for which a sync has been requested. */
  #syncedVersion = 0;

  constructor(env: Env, setup: PrimaryBackupSetup) {
    const send = (to: NodeId, message: Message): void => this.#peers.send(to, message);
    const replica = new Replica(env, setup.bugs.has("ack-before-sync"));
    const failover = new Failover(env, setup);
    this.#env = env;
    this.shared = { ...setup, self: env.self, replica, failover, send };
    this.#views = new ViewService(env, send);
    this.#clients = new Clients(env, this.shared);
    this.#peers = new Peers<Message>(env, messageSchema, {
      status: (from, { stored, view }) => {
        this.#learn(view);
        failover.onStatus(from, stored);
      },
      append: (from, message) => {
        if (this.#learn(message.view)) this.#replication?.onAppend(from, message);
      },
      resend: (from, { after, view }) => {
        if (this.#learn(view)) this.#replication?.onResend(from, after);
      },
      confirm: (from, { read, view }) => {
        if (this.#learn(view)) send(from, { type: "confirmed", view, read });
      },
      confirmed: (from, { read, view }) => {
        if (this.#learn(view)) this.#clients.onConfirmed(from, read);
      },
      forward: (from, { request }) => this.#clients.onForward(from, request),
      respond: (_, { reply, request }) => {
        if (!this.#responded.isRepeated(requestName(request))) env.reply(request, reply);
      },
      propose: (from, { proposal }) => this.#views.onProposal(from, proposal),
      raft: (from, { body }) => this.#views.raft.onMessage(from, body),
    });
  }

  onStart(recovered: DiskContents): void {
    for (const name of this.shared.replica.recover(recovered)) this.#clients.seen.isRepeated(name);
    this.#views.raft.onStart(recovered);
    this.#replication = new Replication(this.shared);
    this.#env.setTimer(TICK_TIMER, TICK_MS);
    this.#advance();
  }

  onMessage(from: NodeId, body: Body): void {
    this.#peers.receive(from, body);
    this.#advance();
  }

  onRequest(request: Request): void {
    this.#clients.onRequest(request);
    this.#advance();
  }

  onTimer(name: TimerName): void {
    if (name === TICK_TIMER) this.#onTick();
    else if (name === LAZY_SYNC_TIMER) this.shared.replica.writes.onLazySyncTimer();
    else this.#views.raft.onTimer(name.slice(RAFT_TIMER_PREFIX.length));
    this.#advance();
  }

  inspect(): NodeView {
    const { committed, log, view } = this.shared.replica;
    const rank = view.members.indexOf(this.#env.self);
    const role = rank === 0 ? "primary" : rank > 0 ? "backup" : "removed";
    return {
      role,
      leader: rank === 0,
      ...view,
      commitIndex: committed.index,
      lastIndex: log.length,
    };
  }

  #onTick(): void {
    const { failover, replica, self } = this.shared;
    this.#env.setTimer(TICK_TIMER, TICK_MS);
    for (const node of [self, ...failover.heartbeatTargets(replica.view)]) this.#sendStatus(node);
    this.#replication?.ship(true);
    this.#clients.onTick();
    const next = failover.nextView(replica.view, this.#replication?.allCaughtUp ?? false);
    if (next !== null) this.#views.propose(next);
  }

  /** Adopts a newer view, which fences off the old primary. Returns whether `view` is this node's view. */
  #learn(view: View): boolean {
    const { replica } = this.shared;
    if (view.epoch > replica.view.epoch) {
      this.#env.note("view", view);
      replica.adopt(view);
      this.#clients.onViewChange();
      this.#replication = new Replication(this.shared);
    }
    return view.epoch === replica.view.epoch;
  }

  /** Runs after every event: syncs, commits, ships and serves whatever has become ready. */
  #advance(): void {
    const { replica } = this.shared;
    this.#learn(this.#views.latest());
    if (replica.writes.version > this.#syncedVersion) {
      this.#syncedVersion = replica.writes.version;
      replica.sync(() => {
        this.#sendStatus(replica.view.members[0]);
        this.#advance();
      });
    }
    if (this.#replication === null) return;
    replica.commit(this.#replication.commitIndex(), this.#clients.onResult);
    this.#replication.ship(false);
    this.#clients.serveReads(this.#replication.isCurrent);
  }

  #sendStatus(to: NodeId): void {
    const { stored, view } = this.shared.replica;
    this.#peers.send(to, { type: "status", view, stored });
  }
}
