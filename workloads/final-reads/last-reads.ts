import {
  clients,
  concat,
  delay,
  eachThread,
  emit,
  type Generator,
  sleep,
  untilOk,
} from "../../harness/generator/index.ts";

/** Maelstrom's wait before the final reads. Programs written for it may gossip only every few seconds. */
export const PATIENT_SETTLE_MS = 10_000;

/** The settling period plus time for the reads. */
export const PATIENT_FINAL_MS = 20_000;

/** Added to the checkers' settling period, because clocks have limited resolution. */
const MARGIN_MS = 100;
/** The delay between retries. */
const INTERVAL_MS = 100;

/** Every client does one final read, after a wait that is long enough for slow gossip. */
export function lastReads(): Generator {
  const read = delay(INTERVAL_MS, untilOk(emit({ f: "read", value: null })));
  return clients(eachThread(concat(sleep(PATIENT_SETTLE_MS + MARGIN_MS), read)));
}
