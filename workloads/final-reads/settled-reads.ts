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

/** Added to the checkers' settling period, because clocks have limited resolution. */
const MARGIN_MS = 100;

/** The delay between operations, to avoid flooding a cluster that fails fast. */
const INTERVAL_MS = 5;

/** Every client reads every key once after the settling period. */
export function settledReads(keyCount: number): Generator {
  return settled(keyCount, (key) => untilOk(emit({ f: "read", key, value: null })));
}

/** Every client runs `count` steps in order after the settling period. */
export function settled(count: number, step: (position: number) => Generator): Generator {
  const pause = sleep(SETTLE_MS + MARGIN_MS);
  return clients(eachThread(concat(pause, delay(INTERVAL_MS, inTurn(count, step)))));
}
