import type { NodeId } from "../../../../harness/core/ids.ts";
import type { Command } from "../command.ts";
import type { ZabContext, ZabRole } from "./context.ts";
import type { ZabMessage } from "./messages.ts";

/** The follower's side of Zab's three phases. */
export class Following implements ZabRole {
  readonly leader: NodeId;
  readonly #zab: ZabContext;
  #isReady = false;

  constructor(zab: ZabContext, leader: NodeId) {
    this.#zab = zab;
    this.leader = leader;
    zab.connections.open(leader);
    this.#send({ type: "follower-info", epoch: zab.history.acceptedEpoch });
  }

  /** Whether the follower has every change that was committed when it joined. */
  get isReady(): boolean {
    return this.#isReady;
  }

  onMessage(from: NodeId, message: ZabMessage): void {
    if (from !== this.leader) return;
    if (message.type === "new-epoch") this.#onNewEpoch(message.epoch);
    else if (message.type === "new-leader") this.#onNewLeader(message);
    else if (message.type === "proposal") {
      const { command, zxid } = message;
      this.#zab.history.append({ zxid, command });
      this.#acknowledge(zxid);
    } else if (message.type === "commit") {
      this.#isReady = true;
      this.#zab.deliver(message.zxid);
    }
  }

  onClosed(node: NodeId): void {
    if (node === this.leader) this.#zab.look();
  }

  propose(command: Command): void {
    this.#send({ type: "request", command });
  }

  reportSessions(alive: readonly number[]): void {
    this.#send({ type: "sessions", alive });
  }

  #onNewEpoch(epoch: number): void {
    const { history } = this.#zab;
    const { acceptedEpoch, currentEpoch, lastZxid } = history;
    if (epoch < acceptedEpoch) {
      this.#zab.look();
      return;
    }
    const isNew = epoch > acceptedEpoch;
    if (isNew) history.acceptEpoch(epoch);
    this.#whenDurable(() =>
      this.#send({ type: "epoch-accepted", epoch: currentEpoch, zxid: lastZxid, isNew }),
    );
  }

  /** The history must be durable before the epoch is, because a node in an epoch is assumed to have its history. */
  #onNewLeader(message: ZabMessage & { readonly type: "new-leader" }): void {
    const { after, epoch, proposals } = message;
    const { history, setup } = this.#zab;
    if (epoch !== history.acceptedEpoch) {
      this.#zab.look();
      return;
    }
    const replace = (): void => this.#zab.adoptHistory(message);
    const enter = (): void => history.enterEpoch(epoch);
    const last = proposals.at(-1)?.zxid ?? after;
    if (setup.bugs.has("epoch-before-history")) {
      enter();
      this.#whenDurable(() => {
        replace();
        this.#acknowledge(last);
      });
    } else {
      replace();
      this.#whenDurable(() => {
        enter();
        this.#acknowledge(last);
      });
    }
  }

  #acknowledge(zxid: number): void {
    this.#whenDurable(() => this.#send({ type: "acknowledged", zxid }));
  }

  /** Runs `run` once earlier writes are durable, unless the node has changed roles by then. */
  #whenDurable(run: () => void): void {
    this.#zab.history.whenDurable(() => {
      if (this.#zab.part === this) run();
    });
  }

  #send(message: ZabMessage): void {
    this.#zab.send(this.leader, message);
  }
}
