import { CallTimeout, type Session } from "../../client/client.ts";
import type { Administration } from "../../core/faults/administration.ts";
import type { NodeId } from "../../core/ids.ts";
import type { Clock } from "../../core/time/clock.ts";
import type { JsonObject } from "../../core/values/json.ts";
import type { Body } from "../../node/message.ts";
import { FakeCluster } from "./fake-cluster.ts";

/** The admin operations of {@link AdministeredCluster}. */
export const FAKE_ADMINISTRATION = {
  membersAtStart: (nodes) => nodes.slice(0, 3),
  membersIn: ({ members }) => (Array.isArray(members) ? (members as readonly NodeId[]) : null),
  changeRequest: ({ add, remove }) => ({ type: "change", add, remove }),
  transferRequest: (to) => ({ type: "transfer", to }),
} as const satisfies Administration;

/** A clock that jumps to each scheduled time immediately, then calls `meanwhile`. */
export function instantClock(meanwhile: () => void = () => {}): Clock {
  let now = 0;
  return {
    now: () => now,
    schedule(at, run) {
      now = Math.max(now, at);
      meanwhile();
      queueMicrotask(run);
      return () => {};
    },
  };
}

/** A fake cluster whose first three nodes are the initial members. Leaders execute admin requests immediately. */
export class AdministeredCluster extends FakeCluster {
  /** Makes a node respond with this error code, or never respond. */
  readonly answers = new Map<NodeId, number | "never">();
  /** Nodes that do not learn of membership changes. */
  deaf: readonly NodeId[] = [];
  readonly asked: string[] = [];

  constructor(nodeCount: number) {
    super(nodeCount);
    this.#show(this.nodes, this.nodes.slice(0, 3));
  }

  override openSession(): Session {
    return {
      id: "c1",
      call: async (node, body) => this.#response(node, body),
      close() {},
    };
  }

  /** Makes the node a leader without deposing the existing leaders. */
  override elect(node: NodeId): void {
    const members = this.membersBy(node);
    this.views.set(node, { role: "leader", leader: true, members });
  }

  membersBy(node: NodeId): readonly NodeId[] {
    return FAKE_ADMINISTRATION.membersIn(this.views.get(node) ?? {}) ?? [];
  }

  #response(node: NodeId, body: Body): Body {
    this.asked.push(node);
    const response = this.answers.get(node);
    if (response === "never") throw new CallTimeout(node, body.type, 1);
    if (response !== undefined) return { type: "error", code: response, text: "not now" };
    if (!this.views.get(node)?.leader) return { type: "error", code: 11, text: "no leader" };
    if (body.type === "transfer") this.#transferLeadership(node, String(body.to));
    else this.#change(node, body);
    return { type: `${body.type}_ok` };
  }

  #transferLeadership(from: NodeId, to: NodeId): void {
    const members = this.membersBy(from);
    this.views.set(from, { role: "follower", leader: false, members });
    this.elect(to);
  }

  #change(node: NodeId, { add, remove }: JsonObject): void {
    const stay = this.membersBy(node).filter(
      (each) => !(remove as readonly NodeId[]).includes(each),
    );
    const members = [...stay, ...(add as readonly NodeId[])];
    const informed = this.nodes.filter((each) => !this.deaf.includes(each));
    this.#show(informed, members);
  }

  #show(nodes: readonly NodeId[], members: readonly NodeId[]): void {
    for (const node of nodes) {
      const leader = this.views.get(node)?.leader === true;
      this.views.set(node, { role: leader ? "leader" : "follower", leader, members });
    }
  }
}
