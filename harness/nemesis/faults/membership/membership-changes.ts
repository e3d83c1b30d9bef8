import { assertNever } from "../../../core/assert.ts";
import type { ExplicitChanges } from "../../../core/faults/explicit-values.ts";
import type { NodeId } from "../../../core/ids.ts";
import type { Random } from "../../../core/random.ts";
import { majorityOf } from "../partition/grudges.ts";

/**
 * The kinds of change. `leader-leaves` removes the node that gets the request. `replace` adds one node and removes
 * another, preferring one that is down. `reshape` switches to a random member set, usually changing several nodes.
 */
const CHANGES = ["leave", "join", "replace", "leader-leaves", "reshape"] as const;
export type ChangeKind = (typeof CHANGES)[number];

/**
 * `rivals` requests a leadership transfer and, a moment later, a change from the old leader. It then requests another
 * change from the new leader immediately. The first change may be half complete and unknown to the other nodes (Ongaro,
 * "bug in single-server membership changes", raft-dev, 10 July 2015).
 */
export const MEMBERSHIP_TARGETS = [...CHANGES, "rivals"] as const;
export type MembershipTarget = (typeof MEMBERSHIP_TARGETS)[number];

export type RequestedChange = ExplicitChanges["changes"][number];

export interface MemberSituation {
  readonly nodes: readonly NodeId[];
  readonly running: ReadonlySet<NodeId>;
  /**
   * Nodes that may be lost permanently at any time. A change whose majority would depend on them is replaced by another
   * change. Default: none.
   */
  readonly endangered?: readonly NodeId[];
  /** The members according to the node that gets the request. */
  readonly members: readonly NodeId[];
  readonly asked: NodeId;
  /** The nodes of which `leave` removes one, even if it is down. Default: any member. */
  readonly leaving?: readonly NodeId[] | undefined;
}

/** The minimum number of members. In clusters of this size or smaller, at most one node is removed. */
const MIN_MEMBERS = 3;

/** The smallest membership that tolerates the loss of one member. */
export const MIN_SAFE_MEMBERS = 3;
const MAX_ATTEMPTS = 20;

/** Picks a change that leaves enough members with a majority running, or returns the reason that none was found. */
export function randomMembershipChange(
  target: MembershipTarget,
  situation: MemberSituation,
  stream: Random,
): RequestedChange | string {
  const { members } = situation;
  const first = tryRandomChange(
    members.length < MIN_SAFE_MEMBERS ? "join" : target,
    situation,
    stream,
  );
  let change = first;
  for (let draw = 1; typeof change === "string" && draw < MAX_ATTEMPTS; draw++)
    change = tryRandomChange(stream.pick(CHANGES), situation, stream);
  return typeof change === "string" ? first : change;
}

function tryRandomChange(
  target: MembershipTarget,
  situation: MemberSituation,
  stream: Random,
): RequestedChange | string {
  const { asked, members, nodes, running } = situation;
  const endangered = situation.endangered ?? [];
  const kind = target === "rivals" ? rivalKind(members.length, stream) : target;
  const wanted = wantedMembers(kind, situation, stream);
  if (typeof wanted === "string") return wanted;
  const add = wanted.filter((node) => !members.includes(node));
  const remove = members.filter((node) => !wanted.includes(node));
  if (add.length + remove.length === 0) return "the chosen members are already the current members";
  const fewest = Math.min(MIN_MEMBERS, nodes.length - 1);
  if (wanted.length < fewest) return `fewer than ${fewest} members would be left`;
  const fit = wanted.filter((node) => running.has(node));
  if (fit.length < majorityOf(wanted.length))
    return `the members ${wanted.join(" ")} would not have a running majority`;
  if (wanted.filter((node) => !endangered.includes(node)).length < majorityOf(wanted.length))
    return `the members ${wanted.join(" ")} could permanently lose their majority`;
  return { ask: asked, add, remove };
}

/**
 * If two leaders each remove one node from an even-sized cluster, the two resulting member sets have disjoint
 * majorities. That cannot happen with an odd-sized cluster.
 */
function rivalKind(memberCount: number, stream: Random): ChangeKind {
  return memberCount % 2 === 0 ? "leave" : stream.pick(["join", "join", "leave", "replace"]);
}

/** The members after a change. */
export function changed(
  members: readonly NodeId[],
  { add, remove }: Pick<RequestedChange, "add" | "remove">,
): readonly NodeId[] {
  const stay = members.filter((node) => !remove.includes(node));
  return [...stay, ...add.filter((node) => !stay.includes(node))].toSorted();
}

/** `n1: +n4 -n2`. */
export function changeText({ ask, add, remove }: RequestedChange): string {
  const steps = [...add.map((node) => `+${node}`), ...remove.map((node) => `-${node}`)];
  return `${ask}: ${steps.join(" ")}`;
}

function wantedMembers(
  kind: ChangeKind,
  { asked, members, leaving = members, nodes, running }: MemberSituation,
  stream: Random,
): readonly NodeId[] | string {
  const outsiders = nodes.filter((node) => !members.includes(node));
  switch (kind) {
    case "leave": {
      const gone = stream.pick(leaving);
      return members.filter((node) => node !== gone);
    }
    case "leader-leaves":
      return members.filter((node) => node !== asked);
    case "join":
      if (outsiders.length === 0) return "every node is a member";
      return [...members, stream.pick(outsiders)];
    case "replace": {
      if (outsiders.length === 0) return "every node is a member";
      const dead = members.filter((node) => !running.has(node));
      const gone = stream.pick(dead.length > 0 ? dead : members);
      return [...members.filter((node) => node !== gone), stream.pick(outsiders)];
    }
    case "reshape": {
      const fewest = Math.min(MIN_MEMBERS, nodes.length);
      return stream.shuffle(nodes).slice(0, stream.between(fewest, nodes.length));
    }
    default:
      return assertNever(kind);
  }
}
