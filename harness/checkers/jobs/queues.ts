import { z } from "zod";
import { type History, type Operation, outcomeOf } from "../../core/history/history.ts";
import type { Op } from "../../core/history/op.ts";
import { unknownHere } from "../../core/history/wrong-line.ts";
import { canonicalJson } from "../../core/values/json.ts";
import { anyValue, parseValue } from "../parse-value.ts";

const deliverySchema = z
  .object({ job: anyValue, visibilityMs: z.number(), maxDeliveries: z.number() })
  .nullable();
const names = z.array(anyValue).transform((values) => new Set(values.map(canonicalJson)));
const listingSchema = z.object({ visible: names, inFlight: names, dead: names });

/** A receive that returned a job. */
export interface Delivery {
  readonly invoke: Op;
  readonly end: Op;
  readonly visibilityMs: number;
  readonly maxDeliveries: number;
  /** The worker's `ack` or `nack`, unless it definitely failed. */
  settlement: Operation | null;
}

export interface Job {
  readonly name: string;
  submit: Operation | null;
  /** In invocation order. */
  readonly deliveries: Delivery[];
  /** The completion of the first list that had the job. */
  listedBy: Op | null;
}

export interface Listing extends Readonly<z.infer<typeof listingSchema>> {
  readonly invoke: Op;
  readonly end: Op;
}

/** The operations on one queue. */
export interface JobQueue {
  readonly key: string;
  readonly jobs: Map<string, Job>;
  /** The last successful `list`. */
  listing: Listing | null;
  /** The completions of all successful lists. */
  readonly lists: Op[];
  /** The number of indeterminate receives. Each may have used up a delivery. */
  openReceives: number;
  lastReceiveNs: number;
}

/** @throws UsageError for unknown operations and malformed values. */
export function queuesOf(history: History): readonly JobQueue[] {
  const queues = new Map<string, JobQueue>();
  const held = new Map<Op["process"], Delivery>();
  for (const operation of history.operations) {
    const { completion: end, invoke } = operation;
    const outcome = outcomeOf(operation);
    const previous = held.get(invoke.process);
    held.delete(invoke.process);
    if (invoke.f === "ack" || invoke.f === "nack") {
      if (previous !== undefined && outcome !== "fail") previous.settlement = operation;
      continue;
    }
    const key = String(invoke.key);
    const queue = queues.get(key) ?? emptyQueue(key);
    queues.set(key, queue);
    if (invoke.f === "submit") jobOf(queue, canonicalJson(invoke.value)).submit = operation;
    else if (invoke.f === "list") {
      if (end?.type !== "ok") continue;
      queue.listing = { invoke, end, ...parseValue(end, listingSchema) };
      queue.lists.push(end);
      const { dead, inFlight, visible } = queue.listing;
      for (const name of [...visible, ...inFlight, ...dead]) jobOf(queue, name).listedBy ??= end;
    } else if (invoke.f === "receive") {
      queue.lastReceiveNs = Math.max(queue.lastReceiveNs, (end ?? invoke).time);
      if (outcome === "info") queue.openReceives++;
      const received = end?.type === "ok" ? parseValue(end, deliverySchema) : null;
      if (end === null || received === null) continue;
      const { job, ...limits } = received;
      const delivery = { invoke, end, ...limits, settlement: null };
      jobOf(queue, canonicalJson(job)).deliveries.push(delivery);
      held.set(invoke.process, delivery);
    } else throw unknownHere(invoke, "The operations are submit, receive, ack, nack and list.");
  }
  return [...queues.values()];
}

/** The completion of the job's submit, if it succeeded. */
export function confirmationOf({ submit }: Job): Op | null {
  return submit?.completion?.type === "ok" ? submit.completion : null;
}

/** The acknowledgments of the job that succeeded or are indeterminate. */
export function acksOf({ deliveries }: Job): readonly Operation[] {
  return deliveries.flatMap(({ settlement }) =>
    settlement?.invoke.f === "ack" ? [settlement] : [],
  );
}

function emptyQueue(key: string): JobQueue {
  return { key, jobs: new Map(), listing: null, lists: [], openReceives: 0, lastReceiveNs: 0 };
}

function jobOf({ jobs }: JobQueue, name: string): Job {
  const job = jobs.get(name) ?? { name, submit: null, deliveries: [], listedBy: null };
  jobs.set(name, job);
  return job;
}
