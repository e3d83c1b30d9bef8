import { assertNever } from "../../../harness/core/assert.ts";
import type { Json } from "../../../harness/core/values/json.ts";
import type { Body } from "../../../harness/node/message.ts";
import type { Command, Receipt } from "./commands.ts";
import type { WorkQueueSetup } from "./settings.ts";

interface Job {
  readonly value: Json;
  deliveries: number;
}

/** What a queue asks of its node. These effects are not replicated. */
export interface QueueEvents {
  readonly onDelivered: (receipt: Receipt) => void;
  /** Only the bug `dead-letter-in-two-steps` calls this. */
  readonly onDiscarded: (job: Json) => void;
}

const APPLIED: Body = { type: "applied" };

/** One queue and its dead-letter queue: a deterministic state machine that never reads a clock. */
export class Queue {
  /** The unfinished jobs by ID, oldest first. A job keeps its place while it is in flight. */
  readonly jobs = new Map<number, Job>();
  /** For each job in flight, the log index of its current delivery. */
  readonly inFlight = new Map<number, number>();
  readonly deadLetters: Json[] = [];
  submittedCount = 0;
  deletedCount = 0;
  readonly #setup: WorkQueueSetup;
  readonly #events: QueueEvents;

  constructor(setup: WorkQueueSetup, events: QueueEvents) {
    this.#setup = setup;
    this.#events = events;
  }

  apply(command: Command, index: number): Body {
    switch (command.type) {
      case "submit":
        this.jobs.set(++this.submittedCount, { value: command.job, deliveries: 0 });
        return { type: "submit_ok" };
      case "receive":
        return this.#receive(index);
      case "ack":
      case "nack":
        return this.#settle(command.type, command.receipt);
      case "expire":
        if (this.isCurrent(command.receipt)) this.#release(command.receipt[0]);
        return APPLIED;
      case "dead-letter":
        this.deadLetters.push(command.job);
        return APPLIED;
      case "list":
        return this.#list();
      default:
        return assertNever(command);
    }
  }

  /** Whether the job is still in flight from this delivery. */
  isCurrent([id, index]: Receipt): boolean {
    return this.inFlight.get(id) === index;
  }

  #receive(index: number): Body {
    const { bugs, settings } = this.#setup;
    const { ack, maxDeliveries, order, visibilityTimeoutMs } = settings;
    const isLocked = order === "fifo" && this.inFlight.size > 0 && !bugs.has("fifo-not-locked");
    for (const [id, job] of isLocked ? [] : this.jobs) {
      if (this.inFlight.has(id)) continue;
      const receipt = [id, index] as const;
      job.deliveries++;
      if (ack === "auto") this.#delete(id);
      else {
        this.inFlight.set(id, index);
        this.#events.onDelivered(receipt);
      }
      const limits = { visibility_ms: visibilityTimeoutMs, max_deliveries: maxDeliveries };
      return { type: "receive_ok", delivery: { job: job.value, receipt, ...limits } };
    }
    return { type: "receive_ok", delivery: null };
  }

  /** After its visibility timeout, a worker no longer owns the job. Another worker may have it. */
  #settle(type: "ack" | "nack", receipt: Receipt): Body {
    const { bugs, settings } = this.#setup;
    const [id] = receipt;
    if (settings.ack === "auto") return { type: `${type}_ok` };
    const owns = bugs.has("stale-receipt") ? this.inFlight.has(id) : this.isCurrent(receipt);
    if (!owns) return { type: "error", code: 22, text: "the receipt has expired" };
    if (type === "ack") this.#delete(id);
    else this.#release(id);
    return { type: `${type}_ok` };
  }

  #delete(id: number): void {
    this.inFlight.delete(id);
    this.jobs.delete(id);
    this.deletedCount++;
  }

  /** Makes a job visible again, or moves it to the dead-letter queue in the same command. */
  #release(id: number): void {
    const { bugs, settings } = this.#setup;
    const job = this.jobs.get(id);
    this.inFlight.delete(id);
    if (job === undefined || job.deliveries < settings.maxDeliveries) return;
    this.jobs.delete(id);
    if (bugs.has("dead-letter-in-two-steps")) this.#events.onDiscarded(job.value);
    else this.deadLetters.push(job.value);
  }

  #list(): Body {
    const jobs = [...this.jobs];
    const where = (isInFlight: boolean): Json[] =>
      jobs.filter(([id]) => this.inFlight.has(id) === isInFlight).map(([, { value }]) => value);
    const dead = [...this.deadLetters];
    return { type: "list_ok", visible: where(false), in_flight: where(true), dead };
  }
}
