import { z } from "zod";
import { type History, type Operation, outcomeOf } from "../../core/history/history.ts";
import { lineOf } from "../../core/history/op.ts";
import { type SkippedItem, SkippedOperations } from "../../core/history/skipped.ts";
import { pairsOf, wordOf } from "../../core/values/exact.ts";
import { canonicalJson, isPair, type Json } from "../../core/values/json.ts";
import { isRead } from "../final-reads.ts";
import { amountOf } from "./amounts.ts";

/** Millionths by account. */
export type Balances = ReadonlyMap<string, bigint>;

/** A read that succeeded. */
export interface Read {
  /** The history index of the invocation. */
  readonly invokedAt: number;
  readonly completedAt: number;
  readonly value: Json;
  /** Null if the value is not a list of balances. */
  readonly balances: Balances | null;
  readonly ops: readonly number[];
}

export interface Transfer {
  readonly from: string;
  readonly to: string;
  /** In millionths. */
  readonly amount: bigint;
  readonly outcome: "ok" | "info" | "fail";
  readonly invokedAt: number;
  /** Infinity if the transfer is indeterminate. */
  readonly completedAt: number;
}

export function readsOf(operations: readonly Operation[]): readonly Read[] {
  return operations.flatMap(({ completion, invoke }): readonly Read[] => {
    if (!isRead(invoke.f) || completion?.type !== "ok") return [];
    const [invokedAt, completedAt] = [invoke.index, completion.index];
    const value = completion.value ?? null;
    return [
      { invokedAt, completedAt, value, balances: balancesIn(value), ops: [invokedAt, completedAt] },
    ];
  });
}

const transferSchema = z.object({ from: z.json(), to: z.json(), amount: z.json() });

export function transfersOf(operations: readonly Operation[]): readonly Transfer[] {
  return operations.flatMap((operation) => {
    const transfer = transferIn(operation);
    return transfer === null ? [] : [transfer];
  });
}

function transferIn(operation: Operation): Transfer | null {
  const { completion, invoke } = operation;
  if (invoke.f !== "transfer") return null;
  const members = pairsOf(invoke.value);
  const transfer = transferSchema.safeParse(members && Object.fromEntries(members));
  if (!transfer.success) return null;
  const { from, to } = transfer.data;
  const amount = amountOf(transfer.data.amount);
  if (amount === null) return null;
  const outcome = outcomeOf(operation);
  const completedAt =
    outcome === "info" ? Number.POSITIVE_INFINITY : (completion?.index ?? Number.POSITIVE_INFINITY);
  const accounts = { from: accountName(from), to: accountName(to) };
  return { ...accounts, amount, outcome, invokedAt: invoke.index, completedAt };
}

function accountName(account: Json): string {
  const name = wordOf(account);
  return typeof name === "string" ? name : canonicalJson(name);
}

/** The operations that the bank checker does not recognize. */
export function othersIn(history: History): readonly SkippedItem[] {
  const others = new SkippedOperations();
  for (const operation of history.operations) {
    const { invoke } = operation;
    if (isRead(invoke.f) || transferIn(operation) !== null) continue;
    const why =
      'the bank checker knows read, and transfer with a value such as {"from":0,"to":1,"amount":3}';
    others.add(
      { what: `operation '${invoke.f}'`, why, mayHide: outcomeOf(operation) !== "fail" },
      lineOf(invoke),
    );
  }
  return others.all;
}

/** Null if the value is not a list of balances. */
export function balancesIn(value: Json): Balances | null {
  const entries = entriesOf(value);
  if (entries === null) return null;
  const balances = new Map<string, bigint>();
  for (const [account, balance] of entries) {
    const amount = amountOf(balance);
    if (amount === null || balances.has(accountName(account))) return null;
    balances.set(accountName(account), amount);
  }
  return balances;
}

/** Accounts and their balances from a map, from a list of `[account, balance]`, or from an array indexed by account. */
export function entriesOf(value: Json): readonly (readonly [Json, Json])[] | null {
  if (!Array.isArray(value)) return pairsOf(value);
  return value.every(isPair) ? value : [...value.entries()];
}

export function sumOf(balances: Balances): bigint {
  let total = 0n;
  for (const balance of balances.values()) total += balance;
  return total;
}
