import { beforeFinalReads } from "../../core/history/final-phase.ts";
import type { History } from "../../core/history/history.ts";
import { errorName } from "../../core/history/op.ts";
import { RECOVERY_WAIT_MS } from "../../core/history/recovery-status.ts";
import { timedOut, wasServed } from "../../core/history/served.ts";
import { type NodeId, NS_PER_MS } from "../../core/ids.ts";
import { MIN_REQUESTS, TIMELY_RESPONSES, timeoutGaps } from "../../core/verdicts/timeouts.ts";
import { type CheckerResult, type Timeliness, withDoubts } from "../../core/verdicts/verdict.ts";
import { completedRequests } from "./completed-requests.ts";
import { type Hang, hangsIn } from "./stopped-serving.ts";

/** Less than this can be a hiccup of the machine. */
const MIN_HANG_MS = 2_000;
const MIN_NODE_TIMEOUTS = 3;
const CONFLICTS: readonly unknown[] = ["abort", "txn-conflict"];

export interface ResponsivenessRules {
  /** A hang of this length is a failure of the system. */
  readonly hangMs: number;
  /** Whether a single operation type or node can hang. */
  readonly checksParts: boolean;
  /** Whether the run has a cause of timeouts that is not in its history, such as lost packets. */
  readonly expectsTimeouts: boolean;
  /** The nodes that must respond if they get requests. */
  readonly members: readonly NodeId[];
  /** If true, gaps are only listed as not tested. */
  readonly mayHaveGaps: boolean;
}

/** Something that a run must show. If `reason` is null, the run did. */
interface Requirement {
  readonly subject: string;
  readonly reason: string | null;
}

/**
 * Checks that the system worked while no fault was active, because one that does not respond passes every safety checker.
 * A long hang is a failure of the system. Anything less is a gap: the machine or the client's timeout may be the cause.
 */
export function checkResponsiveness(history: History, rules: ResponsivenessRules): CheckerResult {
  const hangs = hangsIn(history, rules.checksParts && !rules.expectsTimeouts);
  const hang = hangs.find(({ forMs }) => forMs >= rules.hangMs);
  if (hang) return withDoubts({ valid: "unknown" }, [hang.doubt]);
  const { columns } = history;
  // Other checkers report a run without any success.
  if (rules.expectsTimeouts || !columns.some((row) => columns.outcome(row) === "ok"))
    return { valid: true };
  const { all, unexplained } = timelinessOf(beforeFinalReads(history));
  const isTimely = [all, unexplained].some((it) => it.timely >= Math.max(it.late, MIN_REQUESTS));
  const required = [
    keepsServing(history, hangs),
    ...allNodesRespond(history, rules.members),
    ...(isTimely ? [{ subject: TIMELY_RESPONSES, reason: null }] : timeoutGaps(unexplained)),
  ];
  const covered = required.flatMap(({ reason, subject }) => (reason === null ? subject : []));
  const gaps = required.flatMap(({ reason, subject }) =>
    reason === null ? [] : { subject, reason },
  );
  const result = { valid: true, covered, timeliness: unexplained };
  if (!rules.mayHaveGaps) return withDoubts(result, [], gaps);
  const notTested = gaps.map(
    ({ reason, subject }) => ({ kind: "no-responses", subject, message: reason }) as const,
  );
  return { ...result, notTested };
}

function keepsServing({ columns }: History, hangs: readonly Hang[]): Requirement {
  const runMs = (columns.startNs(columns.count - 1) - columns.startNs(0)) / NS_PER_MS;
  const leastMs = Math.min(RECOVERY_WAIT_MS, Math.max(MIN_HANG_MS, runMs / 2));
  const hang = hangs.find(({ forMs }) => forMs >= leastMs);
  return {
    subject: "a system that keeps serving",
    reason: hang ? `The run is too short to tell a hang from a delay. ${hang.doubt.reason}` : null,
  };
}

/** Only timeouts count, because a follower or a standby may refuse requests and connections by design. */
function allNodesRespond(history: History, members: readonly NodeId[]): readonly Requirement[] {
  const subject = "responses of all nodes";
  const responding = new Set<NodeId>();
  const timeouts = new Map<NodeId, number>();
  /** A follower that redirects its clients is named only by the requests that fail while there is no leader. */
  let isWorking = false;
  for (const request of completedRequests(history)) {
    const { isCalm, node } = request;
    isWorking = isCalm && (isWorking || wasServed(request));
    // During a fault, an error may only mean that the node is down.
    if (wasServed(request) || (isWorking && !timedOut(request))) responding.add(node);
    else if (members.includes(node))
      timeouts.set(node, (timeouts.get(node) ?? 0) + Number(isWorking));
  }
  const suspects = members.filter((node) => timeouts.has(node) && !responding.has(node));
  if (suspects.length === 0) return members.length > 1 ? [{ subject, reason: null }] : [];
  const silent = suspects.filter((node) => (timeouts.get(node) ?? 0) >= MIN_NODE_TIMEOUTS);
  const reason = `No request to ${silent.join(" or ")} was ever served, and they timed out even while no fault was active. Check that the nodes can reach each other. A standby should refuse requests with an error.`;
  return silent.length === 0 ? [] : [{ subject, reason }];
}

/** A fault explains a node's timeouts until that node has served the operation type again. */
function timelinessOf(history: History): Record<"all" | "unexplained", Timeliness> {
  const [all, unexplained] = [
    { late: 0, timely: 0 },
    { late: 0, timely: 0 },
  ];
  const recovered = new Set<string>();
  let hadFault = false;
  for (const request of completedRequests(history)) {
    hadFault ||= !request.isCalm;
    if (!request.isCalm && recovered.size > 0) recovered.clear();
    const isTimely = wasServed(request) || CONFLICTS.includes(errorName(request));
    // The quick refusals of followers would outnumber the timeouts of their leader.
    if (!isTimely && !timedOut(request)) continue;
    const outcome = isTimely ? "timely" : "late";
    all[outcome]++;
    if (!request.isCalm) continue;
    const part = `${request.node} ${request.operationType}`;
    if (!hadFault || recovered.has(part)) unexplained[outcome]++;
    else if (isTimely) recovered.add(part);
  }
  return { all, unexplained };
}
