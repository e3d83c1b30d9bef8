import { z } from "zod";
import type { Client } from "../../harness/client/client.ts";
import { type HomeOptions, homeClient } from "../../harness/client/exchange.ts";
import { UsageError } from "../../harness/core/errors.ts";
import type { Json } from "../../harness/core/values/json.ts";

const txnSchema = z.array(z.json());

/** A client for Maelstrom's `txn`: it sends micro-operations and receives them with the read values filled in. */
export function openTransactionClient(options: HomeOptions): Client {
  return homeClient(options, ({ f, value }) => {
    if (f !== "txn")
      throw new UsageError(`Transaction workloads do not support the operation '${f}'`);
    return {
      request: { type: f, txn: value },
      changesState: writesIn(value),
      // The checkers verify that the returned micro-operations match the request.
      result: ({ txn }) => txnSchema.safeParse(txn).data,
    };
  });
}

/** A read-only transaction has no effect, so it can always complete as `fail`. */
function writesIn(txn: Json): boolean {
  return !Array.isArray(txn) || txn.some((operation) => operation[0] !== "r");
}
