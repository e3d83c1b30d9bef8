import type { z } from "zod";
import type { Client } from "../../harness/client/client.ts";
import { type HomeOptions, homeClient } from "../../harness/client/exchange.ts";
import { UsageError } from "../../harness/core/errors.ts";
import type { Json } from "../../harness/core/values/json.ts";
import type { Body } from "../../harness/node/message.ts";

export interface AddReadClientOptions extends HomeOptions {
  /** The request field that holds the value of an add. */
  readonly operand: "element" | "delta";
  /** The schema of a read's result. */
  readonly value: z.ZodType<Json>;
  /** The value of a key that does not exist. */
  readonly empty: Json;
}

/** Sends adds and reads to the client's home node only. */
export function openAddReadClient(options: AddReadClientOptions): Client {
  const { empty, operand, value: schema } = options;
  // Go writes an empty list as null.
  const result = ({ value }: Body) => (value === null ? empty : schema.safeParse(value).data);
  return homeClient(options, ({ f, key, value }) => {
    // Maelstrom has one set or counter per cluster, so its requests have no key.
    const request = key === undefined ? { type: f } : { type: f, key };
    if (f === "add") return { request: { ...request, [operand]: value }, changesState: true };
    if (f === "read") return { request, changesState: false, result, ifMissing: empty };
    throw new UsageError(`This workload does not know the operation '${f}'`);
  });
}
