import { isWrite, operationType } from "../../core/history/operation-types.ts";
import { wasServed } from "../../core/history/served.ts";
import type { NodeId, TimeNs } from "../../core/ids.ts";
import { type Answer, type AnswerRules, isRefusal } from "./healthy-answers.ts";

/** One thing that must work again after a fault. */
export interface Part {
  readonly kind: "cluster" | "node" | "replica";
  readonly node: NodeId;
  /** If present, the part is only this operation type on the node. Otherwise one write shows that it works. */
  readonly type?: string;
  /** A part that never worked is not awaited, such as a node without clients. */
  hasWorked: boolean;
  getsWrites: boolean;
  isBack: boolean;
  /** The latest failure of each operation type, unless a success followed. */
  failures: Map<string, Answer>;
}

/** `unclear`: more answers must show whether the part fails, or is a follower. It is never reported as stuck. */
export type Standing = "back" | "failing" | "unclear";

/** What a node has answered to one operation type. */
interface Traffic {
  readonly isWrite: boolean;
  hasServed: boolean;
  /** Its latest answer since the latest fault. */
  latest: Answer | null;
  failureCount: number;
  /** The number of answers that the node had given at the latest one. */
  at: number;
}

/** A type is awaited while it is among this many of a node's latest answers. Each failure widens that, up to a limit. */
const RECENT = { answers: 30, mostFailures: 5 };

/** Decides from the answers to requests which parts of a cluster work. */
export class Answers {
  readonly parts = new Map<string, Part>();
  readonly #servedTypes = new Set<string>();
  readonly #healthy: AnswerRules;
  readonly #nodes = new Map<NodeId, { count: number; types: Map<string, Traffic> }>();
  /** Only requests that were sent since then count. Negative until the first fault. */
  sinceNs: TimeNs = -1;

  constructor(healthy: AnswerRules) {
    this.#healthy = healthy;
  }

  reset(nowNs: TimeNs): void {
    this.sinceNs = nowNs;
    for (const it of this.parts.values()) Object.assign(it, { isBack: false, failures: new Map() });
    for (const { types } of this.#nodes.values())
      for (const it of types.values()) Object.assign(it, { latest: null, failureCount: 0 });
  }

  /** @param node the node that got the request first. If another node served it, `node` has redirected it. */
  add(node: NodeId, answer: Answer): void {
    const counted = this.#observe(node, answer);
    this.record(this.part("cluster"), answer);
    const part = this.part("node", node);
    this.record(part, counted);
    // A follower may never do more than refuse.
    part.hasWorked ||= isRefusal(answer) && this.#healthy.meaningOf(node, answer) !== "unusual";
  }

  /** Like `add`, while markers stand in for the clients' writes. A read counts only for its own operation type. */
  addBesideMarkers(node: NodeId, answer: Answer): void {
    const own = this.#nodes.get(node);
    if (!isWrite(answer)) this.#observe(node, answer);
    else if (own) own.count++;
  }

  record(part: Part, answer: Answer): void {
    const type = operationType(answer);
    part.getsWrites ||= isWrite(answer);
    if (wasServed(answer)) {
      part.isBack ||= !part.getsWrites || part.type !== undefined || showsWrites(answer);
      part.hasWorked = true;
      part.failures.delete(type);
    } else if (this.#servedTypes.has(type)) part.failures.set(type, answer);
  }

  part(kind: Part["kind"], node = "", type?: string): Part {
    const key = `${kind} ${node} ${type ?? ""}`;
    const flags = { hasWorked: false, getsWrites: false, isBack: false, ...(type && { type }) };
    const part = this.parts.get(key) ?? { kind, node, ...flags, failures: new Map() };
    this.parts.set(key, part);
    return part;
  }

  /** @param peers the other members that are up and get requests. */
  standingOf(part: Part, peers: readonly NodeId[]): Standing {
    if (part.isBack || !part.hasWorked) return "back";
    if (part.kind !== "node") return "failing";
    return part.type === undefined
      ? this.#standingOfNode(part, peers)
      : this.#standingOfType(part.node, part.type, peers);
  }

  /** Returns the answer, or a success if healthy nodes refuse in the same way. */
  #observe(node: NodeId, answer: Answer): Answer {
    const [type, isServed] = [operationType(answer), wasServed(answer)];
    if (this.sinceNs < 0) this.#healthy.learn(node, answer);
    if (isServed) this.#servedTypes.add(type);
    const own = this.#nodes.get(node) ?? { count: 0, types: new Map<string, Traffic>() };
    this.#nodes.set(node, own);
    const before = own.types.get(type);
    own.types.set(type, {
      isWrite: isWrite(answer),
      hasServed: isServed || before?.hasServed === true,
      latest: answer,
      failureCount: isServed ? 0 : (before?.failureCount ?? 0) + 1,
      at: ++own.count,
    });
    const isUsual = isRefusal(answer) && this.#healthy.meaningOf(node, answer) === "usual";
    const counted: Answer = isUsual ? { ...answer, type: "ok" } : answer;
    this.record(this.part("node", node, type), counted);
    return counted;
  }

  #standingOfNode({ getsWrites, node }: Part, peers: readonly NodeId[]): Standing {
    const decides = (it: Traffic) => it.isWrite || !getsWrites;
    const own = this.#traffic(node);
    const latest = this.#latest(node, decides);
    if (!latest || !isRefusal(latest)) return "failing";
    const failures = own.flatMap((it) => (decides(it) && it.failureCount > 0 && it.latest) || []);
    const isUnusual = (it: Answer) =>
      isRefusal(it) && this.#healthy.meaningOf(node, it) === "unusual";
    if (failures.some(isUnusual)) return "failing";
    const isReadOnly =
      !own.some((it) => it.isWrite && it.hasServed) &&
      own.some((it) => it.latest && wasServed(it.latest));
    return isReadOnly ? "back" : amongPeers(peers.map((it) => this.#latest(it, decides)));
  }

  #standingOfType(node: NodeId, type: string, peers: readonly NodeId[]): Standing {
    const { count = 0, types } = this.#nodes.get(node) ?? {};
    const { at = 0, failureCount = 0, hasServed, latest } = types?.get(type) ?? {};
    const recent = RECENT.answers * Math.min(1 + failureCount, RECENT.mostFailures);
    if (!hasServed || count - at >= recent) return "back";
    if (!latest) return "unclear";
    const others = peers.map((it) => this.#nodes.get(it)?.types.get(type)?.latest);
    if (this.#healthy.meaningOf(node, latest) !== "unusual") return amongPeers(others);
    // A type that no node serves may be failing because of the data. The end of the run decides that.
    if (peers.some((it) => this.part("node", it, type).isBack)) return "failing";
    return others.every(Boolean) ? "back" : "unclear";
  }

  #traffic(node: NodeId): readonly Traffic[] {
    return [...(this.#nodes.get(node)?.types.values() ?? [])];
  }

  #latest(node: NodeId, isWanted: (it: Traffic) => boolean): Answer | null | undefined {
    const answered = this.#traffic(node).filter((it) => it.latest && isWanted(it));
    return answered.sort((a, b) => b.at - a.at)[0]?.latest;
  }
}

/** A node that is cut off can serve reads, and fail a compare-and-set. */
function showsWrites(answer: Answer): boolean {
  return isWrite(answer) && (answer.type === "ok" || answer.f !== "cas");
}

/**
 * Compares a failure that may be a follower's with the latest answers of the other nodes. A system with refusing followers
 * has one leader, so two or more other nodes that all serve show that it is not one.
 */
function amongPeers(latest: readonly (Answer | null | undefined)[]): Standing {
  if (latest.length < 2 || latest.some((it) => it && isRefusal(it))) return "back";
  return latest.every((it) => it && wasServed(it)) ? "failing" : "unclear";
}
