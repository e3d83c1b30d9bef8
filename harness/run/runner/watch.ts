import type { HarnessNote } from "../../core/history/notes.ts";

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
