import type { Counter, Histogram, Meter } from "@opentelemetry/api";
import type { MessageCounts } from "../cluster/cluster.ts";
import { isFaultRecord } from "../core/faults/faults.ts";
import type { Op } from "../core/history/op.ts";
import { NEMESIS, NS_PER_S } from "../core/ids.ts";

/** The SDK's default buckets suit milliseconds: they put every duration up to 5 seconds into one bucket. */
const DURATION_BUCKETS_S = [0.0005, 0.001, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

/** Records the OpenTelemetry metrics of a run: operation durations, faults and messages. */
export class RunMetrics {
  readonly #durations: Histogram;
  readonly #faults: Counter;
  readonly #messages: Counter;
  readonly #invokedAt = new Map<Op["process"], number>();

  constructor(meter: Meter) {
    this.#durations = meter.createHistogram("faultline.operation.duration", {
      unit: "s",
      advice: { explicitBucketBoundaries: DURATION_BUCKETS_S },
    });
    this.#faults = meter.createCounter("faultline.faults", { unit: "{fault}" });
    this.#messages = meter.createCounter("faultline.messages", { unit: "{message}" });
  }

  onOp({ f, process, time, type, value }: Op): void {
    if (process === NEMESIS) {
      if (isFaultRecord(value))
        this.#faults.add(1, { fault: value.fault, phase: value.phase, outcome: value.outcome });
      return;
    }
    const invokedAt = this.#invokedAt.get(process);
    if (type === "invoke") this.#invokedAt.set(process, time);
    else if (invokedAt !== undefined)
      this.#durations.record((time - invokedAt) / NS_PER_S, { operation: f, outcome: type });
  }

  /** The driver counts messages itself and reports the totals at the end of the run. */
  countMessages({ delivered, dropped }: Pick<MessageCounts, "delivered" | "dropped">): void {
    this.#messages.add(delivered, { fate: "delivered" });
    this.#messages.add(dropped, { fate: "dropped" });
  }
}
