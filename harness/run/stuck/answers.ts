import { errorName, type Op } from "../../core/history/op.ts";
import { isWrite, operationType } from "../../core/history/operation-types.ts";
import { wasServed } from "../../core/history/served.ts";
import type { NodeId, TimeNs } from "../../core/ids.ts";

export type Answer = Omit<Op, "index" | "process">;

/** One thing that must work again after a fault. */
export interface Part {
  readonly kind: "cluster" | "node" | "replica";
  readonly node: NodeId;
  /** A part that never worked is not awaited, such as a node without clients. */
  hasWorked: boolean;
  getsWrites: boolean;
  isBack: boolean;
  /** The latest failure of each operation type, unless a success followed. */
  failures: Map<string, Answer>;
}

const SILENCE: readonly unknown[] = ["timeout", "client-timeout", "unreachable", "no-client"];

/** Decides from the answers to requests which parts of a cluster work. */
export class Answers {
  readonly parts = new Map<string, Part>();
  readonly #servedTypes = new Set<string>();
  /** The nodes that answered a write between the first acknowledgment and the first fault, and their errors. */
  readonly #seen = new Set<NodeId>();
  readonly #refusals = new Set<unknown>();
  /** Only requests that were sent since then count. Negative until the first fault. */
  sinceNs: TimeNs = -1;

  reset(nowNs: TimeNs): void {
    this.sinceNs = nowNs;
    for (const it of this.parts.values()) Object.assign(it, { isBack: false, failures: new Map() });
  }

  /** @param home the node that got the request first. If another node served it, `home` has redirected it. */
  add(home: NodeId, answer: Answer, nodeCount: number): void {
    const [isServed, error] = [wasServed(answer), errorName(answer)];
    const isRefusal = !isServed && !SILENCE.includes(error);
    if (this.sinceNs < 0 && isWrite(answer) && (answer.type === "ok" || this.#seen.size > 0)) {
      if (isServed || isRefusal) this.#seen.add(home);
      if (isRefusal) this.#refusals.add(error);
    }
    if (isServed) this.#servedTypes.add(operationType(answer));
    // Any node can become a follower. Unless all were seen healthy, any refusal may be a follower's.
    const isUsual = this.#refusals.has(error) || this.#seen.size < nodeCount;
    this.record(this.part("cluster"), answer);
    this.record(this.part("node", home), isRefusal && isUsual ? { ...answer, type: "ok" } : answer);
  }

  record(part: Part, answer: Answer): void {
    const type = operationType(answer);
    part.getsWrites ||= isWrite(answer);
    if (wasServed(answer)) {
      // A node that is cut off can serve reads, and fail a compare-and-set.
      const isDone = answer.type === "ok" || answer.f !== "cas";
      part.isBack ||= !part.getsWrites || (isDone && isWrite(answer));
      part.hasWorked = true;
      part.failures.delete(type);
    } else if (this.#servedTypes.has(type)) part.failures.set(type, answer);
  }

  part(kind: Part["kind"], node = ""): Part {
    const flags = { hasWorked: false, getsWrites: false, isBack: false };
    const part = this.parts.get(kind + node) ?? { kind, node, ...flags, failures: new Map() };
    this.parts.set(kind + node, part);
    return part;
  }
}
