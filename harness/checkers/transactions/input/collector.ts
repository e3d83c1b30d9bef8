import { type History, type Operation, outcomeOf } from "../../../core/history/history.ts";
import type { SkippedItem } from "../../../core/history/skipped.ts";
import { canonicalJson, isJsonArray, type Json } from "../../../core/values/json.ts";
import { JsonNumbers } from "../../../core/values/json-numbers.ts";
import { IntList } from "./int-list.ts";
import { ListReads } from "./list-reads.ts";
import type { MicroOperation } from "./micro-operation.ts";
import { invokedOperations, kindCodeOf, matchingReply } from "./micro-operation.ts";
import {
  FAIL,
  INFO,
  NIL,
  NO_WRITE,
  OK,
  type TransactionHistory,
  type TransactionKind,
  UNKNOWN,
  type WrongShape,
} from "./transaction-history.ts";
import { Versions } from "./versions.ts";

export const OUTCOMES = { ok: OK, info: INFO, fail: FAIL } as const;

/** Fills the columns of a {@link TransactionHistory}, transaction by transaction. */
export class Collector {
  readonly #kind: TransactionKind;
  readonly #keys = new JsonNumbers();
  readonly #processes = new JsonNumbers();
  readonly #versions = new Versions();
  readonly #lists = new ListReads(this.#versions);
  readonly #outcomes: number[] = [];
  readonly #processOf = new IntList();
  readonly #invokedAt: number[] = [];
  readonly #completedAt: number[] = [];
  readonly #firstOps = new IntList();
  readonly #opKinds: IntList;
  readonly #opTransactions: IntList;
  readonly #opKeys: IntList;
  readonly #opVersions: IntList;
  readonly #listStarts: IntList;
  readonly #listLengths: IntList;
  readonly #duplicateWrites: (readonly [number, number])[] = [];
  readonly #wrongShapes: WrongShape[] = [];

  /** @param opCount how many micro-operations to expect. */
  constructor(kind: TransactionKind, opCount: number) {
    this.#kind = kind;
    this.#opKinds = new IntList(opCount);
    this.#opTransactions = new IntList(opCount);
    this.#opKeys = new IntList(opCount);
    this.#opVersions = new IntList(opCount);
    this.#listStarts = new IntList(opCount);
    this.#listLengths = new IntList(opCount);
  }

  add(operation: Operation): void {
    const { completion, invoke } = operation;
    const outcome = OUTCOMES[outcomeOf(operation)];
    const requests = invokedOperations(invoke, this.#kind);
    const replies = outcome === OK ? this.#repliesIn(completion?.value ?? null, requests) : null;
    this.#firstOps.push(this.#opKinds.length);
    requests.forEach((request, at) => {
      if (request[0] === "r") this.#addRead(request, replies?.[at]);
      else this.#addWrite(request, replies?.[at]);
    });
    this.#outcomes.push(outcome);
    this.#processOf.push(this.#processes.numberOf(invoke.process));
    this.#invokedAt.push(invoke.index);
    this.#completedAt.push(outcome === INFO ? Infinity : (completion?.index ?? Infinity));
  }

  finish(source: History, setAside: readonly SkippedItem[]): TransactionHistory {
    const transactionCount = this.#outcomes.length;
    this.#firstOps.push(this.#opKinds.length);
    return {
      kind: this.#kind,
      source,
      transactionCount,
      outcomes: Uint8Array.from(this.#outcomes),
      processes: this.#processOf.toArray(),
      processNames: this.#processes.values as TransactionHistory["processNames"],
      invokedAt: Float64Array.from(this.#invokedAt),
      completedAt: Float64Array.from(this.#completedAt),
      firstOps: this.#firstOps.toArray(),
      opKinds: new Uint8Array(this.#opKinds.toArray()),
      opTransactions: this.#opTransactions.toArray(),
      opKeys: this.#opKeys.toArray(),
      opVersions: this.#opVersions.toArray(),
      listStarts: this.#listStarts.toArray(),
      listLengths: this.#listLengths.toArray(),
      elements: this.#lists.elements.toArray(),
      keys: this.#keys.values,
      versionCount: this.#versions.values.length,
      versionKeys: this.#versions.keys.toArray(),
      versionValues: this.#versions.values,
      versionWriters: this.#versions.writers.toArray().slice(),
      duplicateWrites: this.#duplicateWrites,
      wrongShapes: this.#wrongShapes,
      setAside,
    };
  }

  /** The result of each micro-operation, or null if the completion has no usable value. */
  #repliesIn(value: Json, requests: readonly MicroOperation[]): readonly Json[] | null {
    if (value === null) return null;
    if (isJsonArray(value) && value.length === requests.length) return value;
    this.#reportWrongShape(
      `the response ${shown(value)} does not match the ${requests.length} micro-operations of the request`,
    );
    return null;
  }

  #addRead(request: MicroOperation, reply: Json | undefined): void {
    const key = this.#keys.numberOf(request[1]);
    const value = reply === undefined ? undefined : matchingReply(request, reply)?.[2];
    const isList = this.#kind === "list-append";
    const isMisshapen = value === undefined || (isList && value !== null && !isJsonArray(value));
    if (reply !== undefined && isMisshapen) this.#reportMismatch(request, reply);
    if (isMisshapen) this.#addOp(request, key, UNKNOWN);
    else if (isList) this.#addListRead(request, key, (value ?? []) as readonly Json[]);
    else this.#addOp(request, key, value === null ? NIL : this.#versions.idOf(key, value));
  }

  #addListRead(request: MicroOperation, key: number, list: readonly Json[]): void {
    const start = this.#lists.add(key, list);
    const last = list.length === 0 ? NIL : this.#lists.elements.at(start + list.length - 1);
    this.#addOp(request, key, last, start, list.length);
  }

  #addWrite(request: MicroOperation, reply: Json | undefined): void {
    const key = this.#keys.numberOf(request[1]);
    if (reply !== undefined && matchingReply(request, reply) === null)
      this.#reportMismatch(request, reply);
    const op = this.#opKinds.length;
    const version = this.#versions.idOf(key, request[2]);
    const earlier = this.#versions.writers.at(version);
    if (earlier === NO_WRITE) this.#versions.writers.set(version, op);
    else this.#duplicateWrites.push([earlier, op]);
    this.#addOp(request, key, version);
  }

  #addOp(operation: MicroOperation, key: number, version: number, start = 0, length = -1): void {
    this.#opKinds.push(kindCodeOf(operation));
    this.#opTransactions.push(this.#outcomes.length);
    this.#opKeys.push(key);
    this.#opVersions.push(version);
    this.#listStarts.push(start);
    this.#listLengths.push(length);
  }

  #reportMismatch(request: MicroOperation, reply: Json): void {
    this.#reportWrongShape(
      `the response ${shown(reply)} does not match the request ${shown(request)}`,
    );
  }

  #reportWrongShape(problem: string): void {
    this.#wrongShapes.push({ transaction: this.#outcomes.length, problem });
  }
}

/** A value in a message, clipped. */
export function shown(value: Json): string {
  const text = canonicalJson(value);
  return text.length > 120 ? `${text.slice(0, 120)}...` : text;
}
