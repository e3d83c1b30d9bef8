import { z } from "zod";
import type { Client, Session } from "../../harness/client/client.ts";
import { UsageError } from "../../harness/core/errors.ts";
import type { Completion, Invocation } from "../../harness/core/history/op.ts";
import type { NodeId } from "../../harness/core/ids.ts";
import type { Json } from "../../harness/core/values/json.ts";
import { START_BALANCE } from "../../harness/core/verdicts/accounts.ts";
import { openTransactionClient } from "../transactions/client.ts";

export interface BankClientOptions {
  readonly session: Session;
  readonly home: NodeId;
  readonly callTimeoutMs: number;
  readonly accountCount: number;
}

/** Sends transfers and reads as transactions of `add` and `r` micro-operations. */
export function openBankClient({ accountCount, ...options }: BankClientOptions): Client {
  const client = openTransactionClient(options, true);
  return {
    async invoke(op) {
      const value = transactionOf(op, accountCount);
      const completion = await client.invoke({ ...op, f: "txn", value });
      const { value: response, ...rest } = completion;
      if (op.f === "transfer" || completion.type !== "ok") return rest;
      return { ...rest, value: balancesIn(response ?? null) } satisfies Completion;
    },
    close: () => client.close(),
  };
}

const transferSchema = z.object({ from: z.json(), to: z.json(), amount: z.number() });

function transactionOf({ f, value }: Invocation, accountCount: number): Json {
  if (f === "read")
    return Array.from({ length: accountCount }, (_, account) => ["r", account, null]);
  if (f !== "transfer")
    throw new UsageError(`The workload bank does not know the operation '${f}'`);
  const { amount, from, to } = transferSchema.parse(value);
  return [
    ["add", from, -amount],
    ["add", to, amount],
  ];
}

const readSchema = z.array(z.tuple([z.literal("r"), z.union([z.number(), z.string()]), z.json()]));

/** The balances by account. A malformed result is passed through for the checker to report. */
function balancesIn(response: Json): Json {
  const reads = readSchema.safeParse(response);
  if (!reads.success) return response;
  return Object.fromEntries(
    reads.data.map(([, account, balance]) => [String(account), balance ?? START_BALANCE]),
  );
}
