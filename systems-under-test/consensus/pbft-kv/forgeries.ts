import type { Json } from "../../../harness/core/values/json.ts";
import type { Body } from "../../../harness/node/message.ts";
import type { StateRecord } from "../../kit/building-blocks/key-value/state-record.ts";
import type { Execution } from "./execution.ts";
import type { Batch, Change, Prepared } from "./messages.ts";
import { digestOf, signatureOf } from "./signatures.ts";

/** A value that no client writes. Forged replies and forged state share it, so deceived nodes confirm the forgery. */
const FORGED = -999;
/** The forged reply to an operation that succeeded. */
const NOT_DONE: Body = { type: "error", code: 20, text: "no such key" };

/** Forges a reply. All Byzantine nodes forge the same one. */
export function forgedReply(body: Body): Body {
  if (body.type === "error") return body;
  return body.type === "read_ok" ? { ...body, value: FORGED } : NOT_DONE;
}

/** Turns every command into a write of the forged value. */
export function forgedBatch(batch: Batch): Batch & Json {
  return batch.map(({ client, id, key }) => ({ client, id, op: "write", key, value: FORGED }));
}

/** A forged snapshot at `seq`, sent with the signatures of a different checkpoint. */
export function forgedState({ stable, store }: Execution, seq: number): Body {
  const records = [...store.records()].map(forgedRecord);
  return { type: "state", stable, snapshot: { seq, changeCount: store.changeCount, records } };
}

function forgedRecord(record: StateRecord): StateRecord & Json {
  return "key" in record ? { ...record, value: FORGED } : record;
}

/**
 * Two forged view-change messages. Both understate the node's progress, so that executed sequence numbers are proposed
 * again. The first omits all prepared batches. The second invents them, also for upcoming sequence numbers.
 */
export function forgedChanges(
  { signature: _, ...said }: Change,
  requested: Batch,
): readonly [Body, Body] {
  const { executed, stable, view } = said;
  const next = [executed + 1, executed + 2].map((seq) => ({ seq, batch: requested }));
  const invented = [...said.prepared, ...next].map(
    ({ batch, seq }): Prepared => ({ view, seq, batch: forgedBatch(batch), signatures: {} }),
  );
  const signed = (prepared: readonly Prepared[]): Body => {
    const change = { ...said, executed: stable.seq, prepared };
    const signature = signatureOf(said.node, digestOf(change));
    return { type: "view_change", change: { ...change, signature } };
  };
  return [signed([]), signed(invented)];
}
