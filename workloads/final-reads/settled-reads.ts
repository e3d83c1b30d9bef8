import { SETTLE_MS } from "../../harness/checkers/consistency/convergence/settling.ts";
import {
  clients,
  concat,
  delay,
  eachThread,
  emit,
  type Generator,
  inTurn,
  sleep,
  untilOk,
} from "../../harness/generator/index.ts";

/** Beside what checkers wait for: clocks tick in steps. */
const MARGIN_MS = 100;

/** Between two operations, so that a cluster that refuses at once is not flooded. */
const INTERVAL_MS = 5;

/** Every client reads every key once more, when replicas have had the time to come together. */
export function settledReads(keyCount: number): Generator {
  return settled(keyCount, (key) => untilOk(emit({ f: "read", key, value: null })));
}

/** Every client goes through `count` steps, one after the other, when replicas have had the time to come together. */
export function settled(count: number, step: (position: number) => Generator): Generator {
  const pause = sleep(SETTLE_MS + MARGIN_MS);
  return clients(eachThread(concat(pause, delay(INTERVAL_MS, inTurn(count, step)))));
}
