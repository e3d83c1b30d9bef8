import { History } from "../../../../harness/core/history/history.ts";
import type { Op, OpType } from "../../../../harness/core/history/op.ts";
import { type Random, random, type Seed } from "../../../../harness/core/random.ts";
import type { Json } from "../../../../harness/core/values/json.ts";
import { parseTransaction } from "../../../kit/building-blocks/transaction-operations.ts";
import type { ReferenceBug } from "../bugs.ts";
import { REFERENCE_SETTINGS } from "../settings.ts";
import { Store } from "../store.ts";
import type { Transaction } from "../transaction.ts";

const CLIENTS = 5;
const TRANSACTIONS = 80;
const KEYS = 3;

export interface RandomRunOptions {
  readonly seed: Seed;
  readonly settings: Readonly<Record<string, string>>;
  readonly bugs?: readonly ReferenceBug[];
  /** The micro-operation used for writes. Default: append. */
  readonly writer?: "append" | "w";
  /** Generates transaction number `n`. Default: one to four random reads and writes on three keys. */
  readonly txn?: (n: number) => Json;
}

/** Runs randomly interleaved transactions directly on a store, without nodes or a network, and returns the history. */
export function randomRun({
  seed,
  settings,
  bugs = [],
  writer = "append",
  txn: given,
}: RandomRunOptions): History {
  const store = new Store(REFERENCE_SETTINGS.read(settings), new Set(bugs));
  const rng = random(seed, "run");
  const open = new Map<number, Transaction>();
  const ops: Op[] = [];
  const record = (process: number, type: OpType, value: Json) =>
    ops.push({ index: ops.length, time: ops.length, process, type, f: "txn", value });
  for (let begun = 0; begun < TRANSACTIONS || open.size > 0; ) {
    const process = rng.below(CLIENTS);
    const transaction = open.get(process);
    if (transaction === undefined) {
      if (begun++ >= TRANSACTIONS) continue;
      const txn = given?.(begun - 1) ?? randomTransaction(rng, writer, begun);
      record(process, "invoke", txn);
      open.set(process, begin(store, `c${process}`, txn, rng));
      continue;
    }
    const { kind } = store.step(transaction);
    if (kind === "open") continue;
    open.delete(process);
    const txn = ops.findLast((op) => op.process === process)?.value ?? null;
    record(
      process,
      kind === "committed" ? "ok" : "fail",
      kind === "committed" ? transaction.results : txn,
    );
  }
  return new History(ops);
}

function begin(store: Store, client: string, txn: Json, rng: Random): Transaction {
  const body = { type: "txn", txn };
  const parsed = parseTransaction(body);
  if ("refused" in parsed) throw new Error(JSON.stringify(parsed.refused));
  return store.begin({ client, id: 1, body }, parsed.operations, rng);
}

function randomTransaction(rng: Random, writer: string, number: number): Json {
  return Array.from({ length: rng.between(1, 4) }, (_, at) => {
    const key = rng.below(KEYS);
    return rng.chance(1, 2) ? ["r", key, null] : [writer, key, 10 * number + at];
  });
}
