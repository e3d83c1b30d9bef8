import type { HarnessNote } from "../../core/history/notes.ts";
import type { NodeId } from "../../core/ids.ts";

/** A violation of an invariant on the system's internal state. */
export interface Breach {
  /** The invariant's name, such as `one-leader-a-term`. */
  readonly name: string;
  readonly message: string;
  /** The node whose event violated the invariant. */
  readonly node: NodeId;
}

/** Observes the internal events of a run, on drivers that can inspect nodes. */
export interface Watch {
  /** A hash of all events so far. */
  hash(): string;
  eventCount(): number;
  /** `listener` is called once, after the first event that violates an invariant. */
  onBreach(listener: (breach: Breach) => void): void;
}

/** How much of the nodes' logs was read, if the verdict must mention that. */
export type LogsRead = Pick<Extract<HarnessNote, { note: "finished" }>, "logs">;

/** Observes the nodes' logs during a run. */
export interface LogObserver {
  /** Called when the cluster is up. `record` adds a note to the history. */
  begin(record: (note: HarnessNote) => void): void;
  /** Called before the cluster stops. */
  stop(): void;
  /** Called after the cluster has stopped. */
  close(): LogsRead;
}
