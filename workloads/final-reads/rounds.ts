import type { Generator } from "../../harness/generator/generator.ts";
import {
  clients,
  concat,
  delay,
  eachThread,
  emit,
  inTurn,
  phases,
  sleep,
} from "../../harness/generator/index.ts";

/** The name of a final read. The value of its invocation is the round number. */
export const FINAL_READ = "final-read";

/** The pauses between rounds: long enough for replicas to catch up, without making the run too long. */
const PAUSES_MS = [1_000, 2_000, 3_000] as const;

/** The reads of a round are spread over this time, to avoid flooding a cluster that fails fast. */
const ROUND_MS = 250;

/**
 * Every client reads all keys in four rounds. The early rounds measure how soon replicas agree. By the last round,
 * after six seconds, they must agree.
 */
export function finalRounds(concurrency: number, keyCount: number): Generator {
  const intervalMs = ROUND_MS / Math.max(1, concurrency * keyCount);
  const rounds = [0, ...PAUSES_MS].map((pauseMs, round) => {
    const reads = inTurn(keyCount, (key) => emit({ f: FINAL_READ, key, value: round }));
    const pause = pauseMs === 0 ? [] : [eachThread(sleep(pauseMs))];
    return concat(...pause, delay(intervalMs, eachThread(reads)));
  });
  return clients(phases(...rounds));
}
