import { failovers, faultRecords, faultWindows } from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import type { NotTested } from "../../core/verdicts/not-tested.ts";

/** What is known about a system's leader before the run. */
export interface Leadership {
  /**
   * - `reported`: the definition has `isLeader`, for a group of several nodes.
   * - `unreported`: several nodes may elect a leader, but the definition cannot tell which one leads.
   * - `sole`: no other node could take over.
   * - `observed`: only the run can show whether there is a leader.
   */
  readonly leader: "reported" | "unreported" | "sole" | "observed";
  /** A fault of this run that can take out a leader. Default: `kill`. */
  readonly fault?: string | undefined;
  /** How long such a fault waits for a failover. Default: without limit. */
  readonly timeoutMs?: number | undefined;
}

/** One entry if the run had faults and another node could have taken over from a leader, but none was seen to. */
export function missingFailover(
  history: History,
  { fault = "kill", leader, timeoutMs = Infinity }: Leadership,
): readonly NotTested[] {
  const attempts = failovers(history);
  if (leader === "sole" || faultWindows(history).length === 0) return [];
  if (attempts.some(({ to }) => to !== null)) return [];
  const gap = (message: string, hint: string) => [{ kind: "no-failover" as const, message, hint }];
  if (leader === "unreported")
    return gap(
      "Failover: the leader is unknown, so no fault was aimed at it.",
      "If your nodes elect a leader, define isLeader.",
    );
  const aim = `To wait for one, run with --faults ${fault}:target=leader and without --time-limit.`;
  if (attempts.length > 0) {
    const longestMs = Math.max(...attempts.map(({ afterMs }) => afterMs));
    return gap(
      `No failover happened: the leader was out for up to ${(longestMs / 1_000).toFixed(1)} s, and no other node took over.`,
      longestMs < timeoutMs ? aim : "If the system fails over later, raise --failover-timeout.",
    );
  }
  if (leader === "observed") return [];
  const aimed = faultRecords(history).filter(
    ({ record }) => record.phase === "start" && /\bleader/.test(record.target),
  );
  return aimed.length > 0 && aimed.every(({ record }) => record.outcome === "skipped")
    ? gap(
        `Failover: the leader is unknown, so the faults aimed at it were skipped (${aimed[0]?.record.description}).`,
        "Check that isLeader returns true for the leader.",
      )
    : gap("No failover happened: no fault was seen to take out the leader.", aim);
}
