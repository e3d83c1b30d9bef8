import type { NodeId } from "../../../harness/core/ids.ts";
import { random } from "../../../harness/core/random.ts";
import type { Json } from "../../../harness/core/values/json.ts";
import type { Body } from "../../../harness/node/message.ts";
import type { Disk, Env, Request, TimerName } from "../../../harness/node/program.ts";

/** A passive environment for one node: it records what the node does, and the test triggers every event. */
export class TestEnv implements Env {
  readonly self: NodeId;
  readonly peers: readonly NodeId[];
  readonly random = random(1);
  readonly sent: { readonly to: NodeId; readonly body: Body }[] = [];
  readonly replies: { readonly request: Request; readonly body: Body }[] = [];
  readonly files = new Map<string, Json[]>();
  readonly timers = new Map<TimerName, number>();
  nowMs = 0;
  readonly clock = { monotonic: () => this.nowMs, realtime: () => this.nowMs };
  readonly disk: Disk = {
    append: (file, record) => {
      this.files.set(file, [...(this.files.get(file) ?? []), record]);
    },
    overwrite: (file, records) => {
      this.files.set(file, [...records]);
    },
    sync: (done) => {
      this.#syncs.push(done);
    },
  };
  /** The event names that the node passed to `note`. */
  readonly notes: string[] = [];
  #syncs: (() => void)[] = [];

  constructor(self: NodeId, peers: readonly NodeId[]) {
    this.self = self;
    this.peers = peers;
  }

  send(to: NodeId, body: Body): void {
    this.sent.push({ to, body });
  }

  reply(request: Request, body: Body): void {
    this.replies.push({ request, body });
  }

  setTimer(name: TimerName, delayMs: number): void {
    this.timers.set(name, delayMs);
  }

  clearTimer(name: TimerName): void {
    this.timers.delete(name);
  }

  note(event: string): void {
    this.notes.push(event);
  }

  /** Completes all pending syncs, including those that their callbacks start. */
  finishSyncs(): void {
    for (let done = this.#syncs.shift(); done; done = this.#syncs.shift()) done();
  }

  /** Clears the sent messages and returns those of the given type. */
  takeSent(type: string): readonly { readonly to: NodeId; readonly body: Body }[] {
    return this.sent.splice(0).filter(({ body }) => body.type === type);
  }
}
