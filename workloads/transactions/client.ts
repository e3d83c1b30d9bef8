import { z } from "zod";
import type { Client } from "../../harness/client/client.ts";
import { type HomeOptions, homeClient } from "../../harness/client/exchange.ts";
import { UsageError } from "../../harness/core/errors.ts";
import { isJsonArray, type Json, jsonEqual } from "../../harness/core/values/json.ts";

const txnSchema = z.array(z.json());

/**
 * A client for Maelstrom's `txn`: it sends micro-operations and receives them with the read values filled in.
 * @param mustMatch for checkers that do not compare a response with its request: one that differs is malformed.
 */
export function openTransactionClient(options: HomeOptions, mustMatch = false): Client {
  return homeClient(options, ({ f, value }) => {
    if (f !== "txn")
      throw new UsageError(`Transaction workloads do not support the operation '${f}'`);
    return {
      request: { type: f, txn: value },
      changesState: writesIn(value),
      result: ({ txn = null }) =>
        mustMatch && !jsonEqual(withoutReadValues(txn), value)
          ? undefined
          : txnSchema.safeParse(txn).data,
    };
  });
}

function withoutReadValues(txn: Json): Json {
  if (!isJsonArray(txn)) return txn;
  return txn.map((it) =>
    isJsonArray(it) && it[0] === "r" && it.length === 3 ? it.with(2, null) : it,
  );
}

/** A read-only transaction has no effect, so it can always complete as `fail`. */
function writesIn(txn: Json): boolean {
  return !Array.isArray(txn) || txn.some((operation) => operation[0] !== "r");
}
