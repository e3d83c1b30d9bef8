import type { Op } from "../../core/history/op.ts";
import { type NodeId, NS_PER_S, type TimeNs } from "../../core/ids.ts";
import type { Clock } from "../../core/time/clock.ts";

const RECENT_NS = 2 * NS_PER_S;

/** Which nodes are serving writes, as clients see it. That can show a failover that the nodes do not report. */
export class RecentWrites {
  readonly #clock: Clock;
  readonly #lastNs = new Map<NodeId, TimeNs>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  onOp({ f, node, type }: Op): void {
    if (type === "ok" && f !== "read" && node !== undefined)
      this.#lastNs.set(node, this.#clock.now());
  }

  isServing(node: NodeId): boolean {
    return this.#clock.now() - (this.#lastNs.get(node) ?? Number.NEGATIVE_INFINITY) < RECENT_NS;
  }
}
