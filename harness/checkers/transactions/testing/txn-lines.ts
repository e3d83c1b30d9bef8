import { History } from "../../../core/history/history.ts";
import type { Op, OpType } from "../../../core/history/op.ts";
import type { Json } from "../../../core/values/json.ts";

/** A line of a history of transactions. */
export type TxnLine = readonly [process: number, type: OpType, value: Json];

/** The history of these lines; their indexes count from 0. */
export function txnHistory(lines: readonly TxnLine[]): History {
  return new History(
    lines.map(([process, type, value], index): Op => {
      return { index, time: index, process, type, f: "txn", value };
    }),
  );
}
