import type { Cluster } from "../../../cluster/cluster.ts";
import { type NodeId, NS_PER_MS } from "../../../core/ids.ts";
import type { Random } from "../../../core/random.ts";
import type { Clock } from "../../../core/time/clock.ts";
import { sleep } from "../../../core/time/waiting.ts";
import type { NodeView } from "../../../node/program.ts";
import { findLeaders } from "../../targets.ts";
import { viewsOf } from "../../views.ts";
import type { RequestedChange } from "./membership-changes.ts";
import type { ChangeAttempt, MembershipRequests } from "./membership-requests.ts";

/** How long to wait for a new leader, and the minimum interval between polls. */
const ELECTION_TIMEOUT_MS = 1_000;
const POLL_MS = 2;
/** About the time that one or two messages take. */
const MAX_DELAY_MS = 40;

type Views = ReadonlyMap<NodeId, NodeView>;

export interface Rivalry {
  readonly cluster: Cluster;
  readonly clock: Clock;
  readonly asking: MembershipRequests;
  readonly stream: Random;
  /** Picks a change for this node, or returns the reason that none was found. */
  readonly draw: (node: NodeId, views: Views) => RequestedChange | string;
}

/** Requests a change from the old leader during a leadership transfer, and another from the new leader right after. */
export async function requestRivalChanges(
  rivalry: Rivalry,
): Promise<readonly (ChangeAttempt | string)[]> {
  const views = await viewsOf(rivalry.cluster);
  return Promise.all([askOutgoing(rivalry, views), askIncoming(rivalry, leadersIn(views))]);
}

export function leadersIn(views: Views): readonly NodeId[] {
  return [...views].flatMap(([node, view]) => (view.leader ? [node] : []));
}

async function askOutgoing(
  { asking, cluster, draw, stream }: Rivalry,
  views: Views,
): Promise<ChangeAttempt | string> {
  const [leader] = await findLeaders(cluster);
  if (leader === undefined) return "no running node reports being the leader";
  const change = draw(leader, views);
  if (typeof change === "string") return change;
  const members = asking.membersBy(views.get(leader)) ?? [];
  const others = members.filter((node) => node !== leader);
  const handOver = others.length > 0 ? { transferTo: stream.pick(others) } : {};
  return asking.ask({ ...change, ...handOver, afterMs: stream.below(MAX_DELAY_MS) });
}

async function askIncoming(
  { asking, clock, cluster, draw }: Rivalry,
  old: readonly NodeId[],
): Promise<ChangeAttempt | string> {
  const startedNs = clock.now();
  for (let afterMs = 0; afterMs < ELECTION_TIMEOUT_MS; ) {
    await sleep(clock, POLL_MS);
    afterMs = Math.round((clock.now() - startedNs) / NS_PER_MS);
    const views = await viewsOf(cluster);
    const leader = leadersIn(views).find((node) => !old.includes(node));
    if (leader === undefined) {
      await untilWriting(cluster, ELECTION_TIMEOUT_MS - afterMs);
      continue;
    }
    const change = draw(leader, views);
    if (typeof change === "string") return change;
    return asking.ask({ ...change, afterMs }, afterMs);
  }
  return "no other node became the leader";
}

/** A node must write to disk to become the leader. Returns at once if the driver cannot observe writes. */
async function untilWriting({ nodes, processes }: Cluster, withinMs: number): Promise<void> {
  await processes.untilWriting?.(nodes, { withinMs, writes: 1, kind: "any", lagMs: 0 });
}
