import type { Checker } from "../../core/verdicts/checker.ts";
import type { ClaimedModel } from "../../core/verdicts/consistency.ts";
import { isClaimed, resultByClaim } from "../by-claim.ts";
import { healedAtNs } from "../consistency/convergence/settling.ts";
import { withLostWrites } from "../findings.ts";
import type { NamedChecker } from "../named-checker.ts";
import { findingsIn, JOB_ANOMALIES } from "./findings.ts";
import { acksOf, confirmationOf, type JobQueue, queuesOf } from "./queues.ts";

export const JOBS: NamedChecker = {
  name: "jobs",
  summary: "a job queue loses no job, and keeps its visibility timeout and its delivery limit",
  uses: ["claims"],
  create: ({ claimed }) => jobsChecker(claimed),
};

/**
 * Checks a queue in which delivery and acknowledgment are separate. The claims decide whether lost jobs
 * (`no-lost-writes`) and reordered jobs (`sequential`) are violations or are only counted. Redeliveries are counted.
 * @param claims null means `no-lost-writes`.
 */
export function jobsChecker(claims: readonly ClaimedModel[] | null): Checker {
  const claimed = claims ?? ["no-lost-writes"];
  const isDurable = isClaimed("no-lost-writes", claimed);
  return {
    name: "jobs",
    anomalies: JOB_ANOMALIES,
    async check(history) {
      const queues = queuesOf(history);
      const healedNs = healedAtNs(history);
      const findings = queues.flatMap((queue) => findingsIn(queue, healedNs));
      const count = (name: string): number =>
        findings.filter(({ anomaly }) => anomaly === name).length;
      const jobs = queues.flatMap((queue) => [...queue.jobs.values()]);
      const confirmed = jobs.filter(confirmationOf).length;
      const deliveries = jobs.reduce((sum, job) => sum + job.deliveries.length, 0);
      const redelivered = deliveries - jobs.filter((job) => job.deliveries.length > 0).length;
      const afterNack = jobs
        .flatMap((job) => job.deliveries.slice(0, -1))
        .filter(({ settlement }) => settlement?.invoke.f === "nack").length;
      const [lost, reordered] = [count("lost-write"), count("reordered-jobs")];
      const deadLettered = queues.reduce((sum, { listing }) => sum + (listing?.dead.size ?? 0), 0);
      const unchecked = queues.reduce((sum, queue) => sum + uncheckedCount(queue), 0);
      const measurements = [
        {
          name: "jobs",
          text: `${confirmed} confirmed, ${lost} lost, ${deadLettered} dead-lettered, ${reordered} out of order`,
        },
        {
          name: "duplicates",
          text: `${redelivered} of ${deliveries} deliveries repeated a job, ${redelivered - afterNack} of them without a nack`,
        },
      ];
      const survey = {
        findings,
        measurements,
        models: ["no-lost-writes", "sequential"] as const,
        whyInconclusive: whyInconclusive(confirmed, deliveries, isDurable ? unchecked : 0),
        details: {
          isIdle: confirmed === 0 || deliveries === 0,
          queues: queues.length,
          confirmed,
          deliveries,
          redelivered,
          lost,
          reordered,
          deadLettered,
        },
      };
      const result = resultByClaim(survey, claimed, history);
      return isDurable ? withLostWrites(result, { lost, acknowledged: confirmed }) : result;
    },
  };
}

/** The confirmed jobs that no worker acknowledged and no later list covers. */
function uncheckedCount({ jobs, listing }: JobQueue): number {
  return [...jobs.values()].filter((job) => {
    const confirmed = confirmationOf(job);
    const isCovered = confirmed === null || confirmed.index < (listing?.invoke.index ?? -1);
    return !isCovered && acksOf(job).length === 0;
  }).length;
}

function whyInconclusive(confirmed: number, deliveries: number, unchecked: number): string | null {
  if (confirmed === 0) return "No job was confirmed.";
  if (deliveries === 0) return "No job was delivered.";
  if (unchecked === 0) return null;
  return `No worker acknowledged ${unchecked} of the ${confirmed} confirmed jobs, and no later list shows whether they are lost.`;
}
