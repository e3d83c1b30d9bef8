import type { FaultRecord } from "../../../core/faults/faults.ts";
import {
  type ChangeAttempt,
  describeChangeAttempt,
  isReportedByMajority,
  type ReportedMembers,
} from "./membership-requests.ts";

/**
 * Builds the record of a membership start operation.
 * @param results each attempted change, or the reason that it was not attempted.
 */
export function membershipRecord(
  target: string,
  results: readonly (ChangeAttempt | string)[],
  reported: ReportedMembers,
): FaultRecord {
  const facts = { fault: "membership", phase: "start", target } as const;
  const asked = results.filter((each) => typeof each !== "string");
  if (asked.length === 0) {
    const [description = "no running node reports being the leader"] = results.filter(
      (each) => typeof each === "string",
    );
    return { ...facts, outcome: "skipped", nodes: [], description, evidence: null };
  }
  const done = asked.filter(({ answer }) => answer.kind === "done");
  const verified = done.filter(({ wanted }) => isReportedByMajority(reported, wanted));
  const nodes = (verified.length > 0 ? verified : done).flatMap(({ change }) => [
    ...change.add,
    ...change.remove,
  ]);
  return {
    ...facts,
    outcome: verified.length > 0 ? "installed" : done.length > 0 ? "failed" : "skipped",
    nodes: [...new Set(nodes)].toSorted(),
    description: asked
      .map((each) => describeChangeAttempt(each, verified.includes(each)))
      .join("; "),
    evidence: {
      asked: asked.map(({ change, before, wanted, answer }) => ({
        ...change,
        before,
        wanted,
        answer: `${answer.kind}: ${answer.text}`,
      })),
      members: Object.fromEntries(reported),
    },
    effect: { changes: asked.map(({ change }) => change) },
  };
}
