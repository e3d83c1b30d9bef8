import type { NodeId } from "../core/ids.ts";
import type { Clock } from "../core/time/clock.ts";
import { sleep } from "../core/time/waiting.ts";
import type { Body } from "../node/message.ts";
import type { Session } from "./client.ts";

export interface Call {
  readonly node: NodeId;
  readonly body: Body;
  readonly id: number;
  readonly attemptTimeoutMs: number;
}

const REPEATED_EACH = 2;
const KEPT = 6;

/**
 * Resends completed requests, like a proxy that lost the response, and ignores the replies. Every second request is
 * resent shortly afterward. Other recent updates are resent when a node responds again after an outage.
 */
export class Repeater {
  readonly #session: Session;
  readonly #clock: Clock;
  /** Recent updates, oldest first. */
  #kept: Call[] = [];
  #responses = 0;
  #isAfterOutage = false;

  constructor(session: Session, clock: Clock) {
    this.#session = session;
    this.#clock = clock;
  }

  onResponded(call: Call): void {
    if (this.#isAfterOutage)
      for (const old of this.#kept.splice(0)) this.#send({ ...old, node: call.node });
    this.#isAfterOutage = false;
    if (++this.#responses % REPEATED_EACH === 0)
      void sleep(this.#clock, call.attemptTimeoutMs).then(() => this.#send(call));
    else if (call.body.type !== "read") this.#kept = [...this.#kept, call].slice(-KEPT);
  }

  onOutage(): void {
    this.#isAfterOutage = true;
  }

  #send({ body, id, node, attemptTimeoutMs }: Call): void {
    this.#session.call(node, body, attemptTimeoutMs, id).catch(() => {});
  }
}
