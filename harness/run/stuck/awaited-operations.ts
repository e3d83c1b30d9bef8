import { maintenanceEvent } from "../../core/faults/maintenance.ts";
import type { Op } from "../../core/history/op.ts";
import { NS_PER_MS, type Process, type TimeNs } from "../../core/ids.ts";

/** Later operations are not awaited, so that retries cannot hold the faults back forever. */
const WINDOW_NS = 200 * NS_PER_MS;

/** Tracks the `awaitedOperations` of a run's workloads. */
export class AwaitedOperations {
  readonly #types: readonly string[];
  readonly #running = new Set<Process>();
  #untilNs = WINDOW_NS;

  constructor(types: readonly string[]) {
    this.#types = types;
  }

  onOp(op: Op): void {
    if (this.#types.length === 0) return;
    if (maintenanceEvent(op)?.phase === "completed") this.#untilNs = op.time + WINDOW_NS;
    if (op.type !== "invoke") this.#running.delete(op.process);
    else if (op.time < this.#untilNs && this.#types.includes(op.f)) this.#running.add(op.process);
  }

  holds(nowNs: TimeNs): boolean {
    return this.#types.length > 0 && (nowNs < this.#untilNs || this.#running.size > 0);
  }
}
