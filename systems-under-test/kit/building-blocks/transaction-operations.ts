import { z } from "zod";
import { canonicalJson, type Json } from "../../../harness/core/values/json.ts";
import { START_BALANCE } from "../../../harness/core/verdicts/accounts.ts";
import { type Body, errorReply } from "../../../harness/node/message.ts";

/** The workloads for a store that supports `txn` requests. The first is the default. */
export const TRANSACTION_WORKLOADS = [
  "list-append",
  "rw-register",
  "long-fork",
  "write-skew",
  "lost-update",
  "monotonic",
  "dirty-read",
  "bank",
] as const;

/** A key as canonical JSON. */
export type Key = string;

export interface Read {
  readonly kind: "r";
  readonly key: Key;
  /** The key as the client sent it. */
  readonly name: Json;
}

/** A type alias rather than an interface, so that it is assignable to `Json`: commits are written to disk. */
export type Write = {
  readonly kind: "append" | "w";
  readonly key: Key;
  readonly name: Json;
  readonly value: Json;
};

/** Adds to an account's balance. The transaction fails if the balance would become negative. */
export interface Add {
  readonly kind: "add";
  readonly key: Key;
  readonly name: Json;
  readonly value: number;
}

export type Operation = Read | Write | Add;

const operationSchema = z
  .union([
    z.tuple([z.enum(["r", "append", "w"]), z.json(), z.json()]),
    z.tuple([z.literal("add"), z.json(), z.number().int()]),
  ])
  .refine(([, key]) => key !== null, "a key must not be null")
  .transform((operation): Operation => {
    const [kind, name, value] = operation;
    const key = canonicalJson(name);
    if (kind === "r") return { kind, key, name };
    return kind === "add" ? { kind, key, name, value } : { kind, key, name, value };
  });
const txnSchema = z.array(operationSchema).readonly();

/** Parses the micro-operations of a request, or returns the error reply that rejects it. */
export function parseTransaction(
  body: Body,
): { readonly operations: readonly Operation[] } | { readonly refused: Body } {
  if (body.type !== "txn")
    return refused(10, `this store does not support '${body.type}' requests; use txn`);
  const parsed = txnSchema.safeParse(body.txn);
  if (parsed.success) return { operations: parsed.data };
  const [issue] = parsed.error.issues;
  const place = issue === undefined || issue.path.length === 0 ? "" : `[${issue.path.join("][")}]`;
  return refused(
    12,
    `txn${place}: ${issue?.message}; expected a list of ["r", key, null], ["append", key, value], ["w", key, value] and ["add", key, integer]`,
  );
}

/** A key's value after these writes. A missing list or register is null. */
export function applied(before: Json, writes: readonly Write[]): Json {
  let value = before;
  for (const write of writes)
    value =
      write.kind === "w" ? write.value : [...(Array.isArray(value) ? value : []), write.value];
  return value;
}

/** An account's balance after adding `delta`. */
export function balanceAfter(before: Json, delta: number): number {
  return (typeof before === "number" ? before : START_BALANCE) + delta;
}

function refused(code: number, text: string): { readonly refused: Body } {
  return { refused: errorReply(code, text) };
}
