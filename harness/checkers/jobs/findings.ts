import type { Op } from "../../core/history/op.ts";
import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import { plural } from "../../core/values/plural.ts";
import { opRef, opRefs, type Text, text } from "../../core/verdicts/text.ts";
import type { BrokerModel, ModelFinding } from "../by-claim.ts";
import { SETTLE_MS } from "../consistency/convergence/settling.ts";
import { acksOf, confirmationOf, type Delivery, type Job, type JobQueue } from "./queues.ts";

export const JOB_ANOMALIES = {
  "lost-write":
    "A confirmed job is neither in its queue nor in the dead-letter queue, and no worker acknowledged it.",
  "unexpected-job": "A queue had a job that was never submitted, or whose submission failed.",
  "acknowledged-job-returned": "A job was still in its queue after a worker had acknowledged it.",
  "early-redelivery":
    "A job was delivered again within its visibility timeout, so two workers held it at once.",
  "too-many-deliveries": "A job was delivered more often than the limit allows.",
  "early-dead-letter": "A job was dead-lettered before it had used up its deliveries.",
  "stuck-job": "A job stayed in flight long after its visibility timeout, so no worker gets it.",
  "reordered-jobs": "A job was delivered after a job that had been submitted later.",
} as const;

type JobAnomaly = keyof typeof JOB_ANOMALIES;
type Report = (anomaly: JobAnomaly, message: Text, ops: readonly Op[]) => void;

const MODEL_OF: Partial<Record<JobAnomaly, BrokerModel>> = {
  "lost-write": "no-lost-writes",
  "reordered-jobs": "sequential",
};

/** A node's millisecond clock can be off by a tick at each end, and can run up to 1% faster than the history's. */
const RESOLUTION_MS = 2;
const MAX_DRIFT = 0.01;

/** All findings for one queue. @param healedNs the time of the last heal. */
export function findingsIn(queue: JobQueue, healedNs: TimeNs): readonly ModelFinding[] {
  const { key } = queue;
  const findings: ModelFinding[] = [];
  const report: Report = (anomaly, message, ops) => {
    const lines = [...new Set(ops.map(({ index }) => index))].sort((a, b) => a - b);
    const model = MODEL_OF[anomaly];
    const finding = { anomaly, message: text`queue ${key}: ${message}`, ops: lines, key };
    findings.push(model === undefined ? finding : { ...finding, model });
  };
  for (const job of queue.jobs.values()) {
    checkOrigin(job, report);
    checkDeliveries(job, report);
    checkListing(queue, job, report);
  }
  checkTimeouts(queue, healedNs, report);
  checkOrder(queue, report);
  return findings;
}

function checkOrigin(job: Job, report: Report): void {
  const { deliveries, listedBy, name, submit } = job;
  const shownBy = deliveries[0]?.end ?? listedBy;
  if (shownBy === null) return;
  const shown = text`the ${shownBy.f} at ${opRef(shownBy.index)} returned job ${name}`;
  if (submit === null || submit.invoke.index > shownBy.index)
    report("unexpected-job", text`${shown}, which no client had submitted`, [shownBy]);
  else if (submit.completion?.type === "fail") {
    const { completion } = submit;
    const message = text`${shown}, whose submit failed (${opRef(completion.index)})`;
    report("unexpected-job", message, [completion, shownBy]);
  }
}

function checkDeliveries({ deliveries, name }: Job, report: Report): void {
  const limit = deliveries[0]?.maxDeliveries ?? 0;
  if (deliveries.length > limit) {
    const ends = deliveries.map(({ end }) => end);
    const lines = opRefs(ends.map(({ index }) => index));
    const message = text`job ${name} was delivered ${ends.length} times (${lines}), but the limit is ${limit}`;
    report("too-many-deliveries", message, ends);
  }
  for (const [at, earlier] of deliveries.entries()) {
    const later = deliveries.slice(at + 1).filter(({ invoke }) => invoke.index > earlier.end.index);
    const acked = earlier.settlement?.invoke.f === "ack" ? earlier.settlement.completion : null;
    const again = acked?.type === "ok" && later.find(({ invoke }) => invoke.index > acked.index);
    if (again) {
      const message = text`job ${name} was acknowledged (${opRef(acked.index)}) and then delivered again (${opRef(again.end.index)})`;
      report("acknowledged-job-returned", message, [acked, again.invoke, again.end]);
    }
    const early = later.find((delivery) => isWithinTimeout(earlier, delivery));
    if (early === undefined || again) continue;
    const afterMs = Math.ceil((early.end.time - earlier.invoke.time) / NS_PER_MS);
    const message = text`job ${name} was delivered to process ${earlier.end.process} (${opRef(earlier.end.index)}), which did not release it, and within ${afterMs} ms to process ${early.end.process} (${opRef(early.end.index)}), but the visibility timeout is ${earlier.visibilityMs} ms`;
    report("early-redelivery", message, [earlier.invoke, earlier.end, early.invoke, early.end]);
  }
}

function isWithinTimeout({ invoke, settlement, visibilityMs }: Delivery, later: Delivery): boolean {
  if (settlement?.invoke.f === "nack" && settlement.invoke.index < later.end.index) return false;
  const hiddenMs = visibilityMs * (1 - MAX_DRIFT) - RESOLUTION_MS;
  return later.end.time - invoke.time < hiddenMs * NS_PER_MS;
}

function checkListing({ listing, openReceives }: JobQueue, job: Job, report: Report): void {
  if (listing === null) return;
  const { deliveries, name } = job;
  const { dead, end, inFlight, invoke, visible } = listing;
  const acks = acksOf(job);
  if (!visible.has(name) && !inFlight.has(name) && !dead.has(name)) {
    const confirmed = confirmationOf(job);
    if (confirmed === null || confirmed.index > invoke.index) return;
    if (acks.some((ack) => ack.invoke.index < end.index)) return;
    const message = text`job ${name} was confirmed (${opRef(confirmed.index)}) and no worker acknowledged it, but the list at ${opRef(end.index)} shows it in neither the queue nor the dead-letter queue`;
    report("lost-write", message, [confirmed, ...deliveries.map((it) => it.end), invoke, end]);
    return;
  }
  const listed = text`the list at ${opRef(end.index)} shows job ${name}`;
  for (const { completion: acked } of acks)
    if (acked?.type === "ok" && acked.index < invoke.index) {
      const message = text`${listed}, which was acknowledged (${opRef(acked.index)})`;
      report("acknowledged-job-returned", message, [acked, invoke, end]);
    }
  const limit = deliveries[0]?.maxDeliveries ?? 1;
  if (dead.has(name) && deliveries.length + openReceives < limit) {
    const message = text`${listed} in the dead-letter queue after only ${plural(deliveries.length, "delivery", "deliveries")}`;
    report("early-dead-letter", message, [...deliveries.map((it) => it.end), end]);
  }
}

/** The settling period starts when a list shows that the queue is available, after the last fault and the last receive. */
function checkTimeouts(queue: JobQueue, healedNs: TimeNs, report: Report): void {
  const { jobs, lastReceiveNs, listing, lists } = queue;
  const first = lists.find(({ time }) => time >= Math.max(healedNs, lastReceiveNs));
  if (listing === null || first === undefined) return;
  const quietMs = (listing.invoke.time - first.time) / NS_PER_MS;
  if (quietMs < SETTLE_MS) return;
  const timeoutMs = [...jobs.values()].find((job) => job.deliveries[0])?.deliveries[0]
    ?.visibilityMs;
  if (timeoutMs === undefined || quietMs < 2 * timeoutMs) return;
  for (const name of listing.inFlight) {
    const ends = jobs.get(name)?.deliveries.map(({ end }) => end) ?? [];
    const message = text`the list at ${opRef(listing.end.index)} shows job ${name} in flight at least ${Math.floor(quietMs)} ms after the last receive and the last fault, but the visibility timeout is ${timeoutMs} ms`;
    report("stuck-job", message, [...ends, listing.end]);
  }
}

/** Reports each job that is delivered after a job that was submitted only after its own confirmation. */
function checkOrder({ jobs }: JobQueue, report: Report): void {
  const all = [...jobs.values()].flatMap((job) => job.deliveries.map((it) => ({ job, ...it })));
  const remaining = all.toSorted((a, b) => b.end.index - a.end.index);
  const reported = new Set<Job>();
  let newest: { readonly job: Job; readonly submitted: Op; readonly end: Op } | null = null;
  for (const { end, invoke, job } of all.sort((a, b) => a.invoke.index - b.invoke.index)) {
    for (let it = remaining.at(-1); it && it.end.index < invoke.index; it = remaining.at(-1)) {
      const submitted = it.job.submit?.invoke;
      if (submitted && submitted.index > (newest?.submitted.index ?? -1))
        newest = { job: it.job, submitted, end: it.end };
      remaining.pop();
    }
    const confirmed = confirmationOf(job);
    if (!newest || !confirmed || confirmed.index > newest.submitted.index || reported.has(job))
      continue;
    reported.add(job);
    const message = text`job ${job.name} was confirmed (${opRef(confirmed.index)}) before job ${newest.job.name} was submitted (${opRef(newest.submitted.index)}), but job ${newest.job.name} was delivered (${opRef(newest.end.index)}) before a delivery of job ${job.name} (${opRef(end.index)})`;
    report("reordered-jobs", message, [confirmed, newest.submitted, newest.end, invoke, end]);
  }
}
