import type { Session } from "../../client/client.ts";
import { askView, VIEW_TIMEOUT_MS } from "../../cluster/common/node-requests.ts";
import { type NodeId, NS_PER_MS } from "../../core/ids.ts";
import type { Clock } from "../../core/time/clock.ts";
import { withDeadline } from "../../core/time/waiting.ts";
import type { NodeView } from "../../node/program.ts";

const LONGEST_TIMEOUT_MS = 3_000;
const MARGIN = 4;

/**
 * Asks real nodes for their state, with a timeout that follows each node's last response time. A short fixed timeout
 * finds no leader on a busy machine, and a long one lets a stuck node delay every fault.
 */
export class NodeViews {
  readonly #clock: Clock;
  readonly #tookMs = new Map<NodeId, number>();
  /** Calls with no await between them share one request. */
  readonly #justAsked = new Map<string, Promise<NodeView | null>>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  ask(control: Session, node: NodeId, part?: "leader"): Promise<NodeView | null> {
    const key = `${node} ${part}`;
    const shared = this.#justAsked.get(key);
    if (shared) return shared;
    const startNs = this.#clock.now();
    const response = askView(control, node, LONGEST_TIMEOUT_MS, part).then((view) => {
      this.#tookMs.set(node, view ? Math.ceil((this.#clock.now() - startNs) / NS_PER_MS) : 0);
      return view;
    });
    const timeoutMs = Math.max(VIEW_TIMEOUT_MS, MARGIN * (this.#tookMs.get(node) ?? 0));
    const view = withDeadline(this.#clock, timeoutMs, response, () => null);
    this.#justAsked.set(key, view);
    void Promise.resolve().then(() => this.#justAsked.delete(key));
    return view;
  }
}
