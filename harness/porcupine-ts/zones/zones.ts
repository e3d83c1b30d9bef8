import type { RegisterView } from "../model.ts";
import type { Operation } from "../operation.ts";
import { actionsOf } from "../register/actions.ts";
import type { CheckDeadline, Timeline } from "../timeline.ts";
import { type Chains, chainAt, chainsOf, type Links, link } from "./chains.ts";
import { type Clusters, cluster } from "./clusters.ts";
import { conflictingOf, relevantTo } from "./conflicting.ts";
import type { Contradiction, Crossing } from "./contradiction.ts";
import { placeAll } from "./order.ts";
import { findRefusal } from "./refusal.ts";

export type ZonesOutcome =
  | {
      readonly result: "ok";
      /** Operation numbers in a legal order; null if no order was requested. */
      readonly order: Int32Array | null;
    }
  | {
      readonly result: "illegal";
      readonly contradiction: Contradiction;
      /** The operation numbers of an illegal subset, in call order. */
      readonly conflicting: readonly number[];
      /** That subset plus all operations that it may depend on. */
      readonly relevant: Int32Array;
      /** Null if the contradiction involves a single operation. */
      readonly clusters: Clusters | null;
    };

export interface ZonesOptions {
  /** Default: true. */
  readonly wantsOrder?: boolean;
  readonly checkDeadline?: CheckDeadline;
}

/**
 * Checks a register in O(n log n), provided that each value is written at most once (Gibbons and Korach, "Testing
 * shared memories", 1997, extended with compare-and-set chains and operations that never returned). Returns null if a
 * value is written twice, or if a failed cas that did not report the value it found does not fit the order.
 * @param members operation numbers in call order.
 */
export function decideByZones<Input, Output>(
  register: RegisterView<Input, Output>,
  operations: readonly Operation<Input, Output>[],
  timeline: Timeline,
  members: ArrayLike<number>,
  { wantsOrder = true, checkDeadline = () => {} }: ZonesOptions = {},
): ZonesOutcome | null {
  const actions = actionsOf(register, operations, timeline, members, checkDeadline);
  const clustering = cluster(actions, timeline, members);
  checkDeadline();
  switch (clustering.kind) {
    case "ambiguous":
      return null;
    case "impossible": {
      const { operation } = clustering;
      const { input, output } = operations[operation] as Operation<Input, Output>;
      const action = register.action(input, output);
      const why = action.kind === "impossible" ? action.why : "";
      return illegal({ kind: "impossible", operation, why }, null, null, timeline);
    }
    case "thin-air":
      return illegal(clustering, null, null, timeline);
    case "clusters":
      return decideClusters(clustering.clusters, timeline, wantsOrder, checkDeadline);
  }
}

/** Like `decideByZones`, for operations that are already grouped into clusters. */
export function decideClusters(
  clusters: Clusters,
  timeline: Timeline,
  wantsOrder: boolean,
  checkDeadline: CheckDeadline = () => {},
): ZonesOutcome | null {
  const links = link(clusters, timeline);
  if (links.broken) return illegal(links.broken, clusters, links, timeline);
  checkDeadline();
  const chains = chainsOf(clusters, links, timeline);
  if ("kind" in chains) return illegal(chains, clusters, links, timeline);
  checkDeadline();
  const sorted = byBeginning(chains);
  const crossing = findCrossing(chains, sorted);
  if (crossing) return illegal(crossing, clusters, links, timeline);
  const refusal = findRefusal(clusters, links, timeline);
  if (refusal) return illegal(refusal, clusters, links, timeline);
  if (!wantsOrder && clusters.differing.length === 0) return { result: "ok", order: null };
  checkDeadline();
  const order = placeAll(clusters, links, timeline, chains, sorted);
  return order && { result: "ok", order };
}

function illegal(
  contradiction: Contradiction,
  clusters: Clusters | null,
  links: Links | null,
  timeline: Timeline,
): ZonesOutcome {
  const conflicting = conflictingOf(contradiction, clusters, links, timeline);
  const relevant = relevantTo(conflicting, clusters, timeline);
  return { result: "illegal", contradiction, conflicting, relevant, clusters };
}

/**
 * Chain numbers sorted by the start of their zones. If no two chains cross, this is a legal order: a chain that had to
 * precede an earlier-starting one would have its first return inside that chain's zone, which is a crossing.
 */
function byBeginning({ count, firstReturnAt, lastCallAt }: Chains): Int32Array {
  // Pack position and chain into one number, because typed arrays sort faster without a comparator.
  const keys = new Float64Array(count);
  for (let chain = 0; chain < count; chain++) {
    const beginning = Math.min(firstReturnAt[chain] as number, lastCallAt[chain] as number);
    keys[chain] = (beginning + 1) * count + chain;
  }
  return Int32Array.from(keys.sort(), (key) => key % count);
}

/**
 * Chain a must precede chain b if `a.firstReturnAt < b.lastCallAt`. Any cycle of these constraints contains a cycle of
 * length two. That occurs exactly when two forward zones overlap, or a backward zone lies inside a forward zone.
 */
function findCrossing(chains: Chains, sorted: Int32Array): Crossing | null {
  const { firstReturnAt, lastCallAt } = chains;
  let forward = -1;
  let forwardTo = -1;
  for (const chain of sorted) {
    // The sort order already implies that the forward chain must precede this one.
    if ((firstReturnAt[chain] as number) < forwardTo)
      return { kind: "crossing", one: chainAt(chains, forward), other: chainAt(chains, chain) };
    if ((firstReturnAt[chain] as number) >= (lastCallAt[chain] as number)) continue;
    forward = chain;
    forwardTo = lastCallAt[chain] as number;
  }
  return null;
}
