import type { History } from "../../core/history/history.ts";
import { errorName } from "../../core/history/op.ts";
import { isWrite } from "../../core/history/operation-types.ts";
import { mayBeByDesign, timedOut, wasServed } from "../../core/history/served.ts";
import { type NodeId, NS_PER_MS } from "../../core/ids.ts";
import type { Doubt } from "../../core/verdicts/verdict.ts";
import { type CompletedRequest, completedRequests } from "./completed-requests.ts";
import { usualError } from "./usual-error.ts";

/** Fewer failures in a row can be chance. One operation type or one node needs more, because a run has many of those. */
const MIN_FAILURES = { whole: 2, part: 5 } as const;
const SAMPLED_ERRORS = 1_000;

/** Something that worked after the last fault, and then failed to the end of the run. */
export interface Hang {
  readonly doubt: Doubt;
  readonly forMs: number;
}

/**
 * The hangs of a run, broadest first. What never worked after the last fault is left to the checks of recovery.
 * @param checksParts whether a single operation type or node counts.
 */
export function hangsIn(history: History, checksParts: boolean): readonly Hang[] {
  const { byNode, byType, whole } = finalStreaks(history);
  const hangOf = (
    streak: Streak,
    name: string,
    who: string,
    symptom: string,
    node?: NodeId,
  ): Hang => {
    const forMs = streak.lengthMs(history);
    const error = usualError(
      streak.failedRows.slice(0, SAMPLED_ERRORS).map((row) => history.operationAt(row)),
    );
    const reason = `${who} stopped serving while no fault was active: ${symptom} in the last ${(forMs / 1_000).toFixed(1)} s.${error}`;
    return { forMs, doubt: { name: `availability/${name}`, reason, ...(node && { node }) } };
  };
  // A part has not hung if it only shared an outage of the whole system, which ended after the part's last request.
  const hung = (parts: ReadonlyMap<string, Streak>) =>
    [...parts].filter(
      ([, it]) => checksParts && it.hasFailedAlone && it.hasFailed(MIN_FAILURES.part),
    );
  const types = hung(byType);
  const names = types
    .map(([type]) => type)
    .sort()
    .join(", ");
  return [
    ...(whole.hasFailed(MIN_FAILURES.whole)
      ? [hangOf(whole, "no-recovery: nothing is served", "The system", "no operation succeeded")]
      : []),
    ...types.map(([type, it]) =>
      hangOf(
        it,
        `no-recovery: ${names} not served`,
        "The system",
        `no '${type}' operation succeeded`,
      ),
    ),
    ...hung(byNode).map(([node, it]) =>
      hangOf(it, "stuck: a node does not serve", `Node ${node}`, "its requests timed out", node),
    ),
  ];
}

function finalStreaks(history: History) {
  const [byNode, byType] = [new Map<string, Streak>(), new Map<string, Streak>()];
  let whole = new Streak();
  for (const request of completedRequests(history)) {
    const { isCalm, node, operationType } = request;
    if (!isCalm) {
      if (byNode.size === 0) continue;
      whole = new Streak();
      byNode.clear();
      byType.clear();
    } else if (wasServed(request)) {
      whole.restart(request);
      byNode.set(node, (byNode.get(node) ?? new Streak()).restart(request));
      byType.set(operationType, (byType.get(operationType) ?? new Streak()).restart(request));
    } else {
      const { servedRow } = whole;
      if (!mayBeByDesign(request) || isRefusedRead(request)) whole.add(request, servedRow);
      if (!mayBeByDesign(request)) byType.get(operationType)?.add(request, servedRow);
      // Any node can become a follower, and refuse requests from then on.
      if (timedOut(request)) byNode.get(node)?.add(request, servedRow);
      else byNode.get(node)?.restart(request);
    }
  }
  return { byNode, byType, whole };
}

/** The data can be a reason to refuse all further writes, but not the reads as well. */
function isRefusedRead(request: CompletedRequest): boolean {
  return errorName(request) === "temporarily-unavailable" && !isWrite({ f: request.operationType });
}

/** The failures since the latest success. Followers may refuse by design, so only nodes that have served count. */
class Streak {
  readonly failedRows: number[] = [];
  servedRow = -1;
  /** Whether other requests were served between these failures. */
  hasFailedAlone = false;
  readonly #servers = new Set<NodeId>();
  /** The node of the latest success, until it fails too. A former leader may go on refusing after the others are done. */
  #workingNode: NodeId | null = null;

  restart({ node, row }: CompletedRequest): this {
    this.failedRows.length = 0;
    this.servedRow = row;
    this.hasFailedAlone = false;
    this.#servers.add(node);
    this.#workingNode = node;
    return this;
  }

  /** @param anyServedRow the latest request that was served, of any type and by any node. */
  add({ node, row }: CompletedRequest, anyServedRow: number): void {
    if (!this.#servers.has(node)) return;
    if (node === this.#workingNode) this.#workingNode = null;
    this.hasFailedAlone = anyServedRow > (this.failedRows[0] ?? row);
    this.failedRows.push(row);
  }

  hasFailed(times: number): boolean {
    return this.#workingNode === null && this.failedRows.length >= times;
  }

  lengthMs({ columns }: History): number {
    const fromNs = Math.max(
      columns.startNs(this.failedRows[0] ?? 0),
      columns.endNs(this.servedRow),
    );
    return (columns.endNs(this.failedRows.at(-1) ?? 0) - fromNs) / NS_PER_MS;
  }
}
