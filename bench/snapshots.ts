import { transactionHistoryOf } from "../harness/checkers/transactions/input/transaction-history-of.ts";
import { isolation } from "../harness/checkers/transactions/levels/isolation.ts";
import { historyOf } from "../harness/checkers/transactions/levels/testing/sessions.ts";
import {
  type StoreShape,
  simulatedStore,
} from "../harness/checkers/transactions/serial/testing/simulated-store.ts";

/**
 * Checks snapshot isolation and serializability on histories with blind writes and no real-time order, so the checker
 * must search for a write order. The baseline checks the same history for read committed, read atomic and causal
 * consistency, which need no search. Usage: `node dist/bench/snapshots.js`.
 */
const SHAPE = { sessions: 10, transactions: 800, opsEach: 8, keys: 500, reads: 50, faults: 0 };
const SHAPES: readonly Omit<StoreShape, "isolation">[] = [
  SHAPE,
  { ...SHAPE, reads: 30 },
  { ...SHAPE, keys: 60, faults: 5 },
  { ...SHAPE, transactions: 4_000, keys: 2_000 },
];
const SEEDS = [1, 2, 3];
const BUDGET = { timeoutMs: 60_000, memoryMb: 1_024 };

for (const shape of SHAPES)
  for (const model of ["snapshot-isolation", "serializable"] as const) {
    const counts = { true: 0, false: 0, unknown: 0 };
    let [baselineMs, searchMs] = [0, 0];
    for (const seed of SEEDS) {
      const history = historyOf(simulatedStore(seed, { ...shape, isolation: model }));
      transactionHistoryOf(history, "rw-register");
      const levels = await cpuMs(() => isolation({ initial: null }).check(history, BUDGET));
      const checker = isolation({ initial: null, consistencyModels: [model] });
      const full = await cpuMs(() => checker.check(history, BUDGET));
      baselineMs += levels.ms;
      searchMs += full.ms - levels.ms;
      counts[`${full.result.valid}`]++;
    }
    const ms = Math.round(searchMs / SEEDS.length);
    const ratio = (searchMs / baselineMs).toFixed(1);
    console.log(
      `${model} ${JSON.stringify(shape)}: ${JSON.stringify(counts)}, ${ms} ms CPU, ${ratio} times the weaker levels`,
    );
  }

async function cpuMs<T>(
  run: () => Promise<T>,
): Promise<{ readonly ms: number; readonly result: T }> {
  const before = process.cpuUsage();
  const result = await run();
  const { system, user } = process.cpuUsage(before);
  return { ms: (system + user) / 1_000, result };
}
