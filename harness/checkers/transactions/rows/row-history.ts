import { z } from "zod";
import { type History, type Operation, outcomeOf } from "../../../core/history/history.ts";
import { lineOf, type Op } from "../../../core/history/op.ts";
import { SkippedOperations } from "../../../core/history/skipped.ts";
import { wrongLine } from "../../../core/history/wrong-line.ts";
import { elementsOf, exactNumber, pairsOf } from "../../../core/values/exact.ts";
import {
  isJsonArray,
  isJsonObject,
  isPair,
  type Json,
  jsonEqual,
} from "../../../core/values/json.ts";
import { OUTCOMES, shown } from "../input/collector.ts";
import { isRowOperation } from "../input/micro-operation.ts";
import { INFO, OK, type WrongShape } from "../input/transaction-history.ts";
import { lacksReadResults, noteOther, WITHOUT_RESULT } from "../input/transaction-history-of.ts";
import { MISSED, type Predicate, parsePredicate, WRITTEN } from "./predicate.ts";
import {
  type MissedWrite,
  type RowRead,
  type RowTransaction,
  type RowValue,
  type RowVersion,
  Table,
} from "./table.ts";

type Step = readonly [f: "r" | "rp" | "w" | "insert" | "delete", subject: Json, ...value: Json[]];

const preloadSchema = z.object({ rows: z.int().min(0).max(1_000_000), groups: z.int().min(1) });

/**
 * Whether a history has inserts, deletes, predicate reads or initial rows.
 * @throws UsageError if `initial` gives every possible key a value, which no predicate read could return.
 */
export function hasRows({ operations }: History, initial: Json): boolean {
  const first = operations.find(({ invoke: { f, value } }) =>
    (f === "preload" && isJsonObject(value)) || isInit(f, value)
      ? initial === null
      : isJsonArray(value) && value.some(isRowOperation) && (f === "txn" || value.every(isStep)),
  );
  if (first === undefined || initial === null) return first !== undefined;
  throw wrongLine(
    first.invoke,
    `--initial ${shown(initial)} does not apply to inserts, deletes and predicate reads`,
    'Remove --initial, and start the history with an "init" operation whose value is a map of the initial rows.',
  );
}

/** The transactions of a history on rows, and the versions that they wrote. docs/transactions.md describes the format. */
export class RowHistory {
  readonly source: History;
  readonly table = new Table();
  /** In the order of invocation. */
  readonly transactions: RowTransaction[] = [];
  readonly wrongShapes: WrongShape[] = [];
  readonly skipped = new SkippedOperations();
  readonly isPreloaded: boolean;
  /** A response after this index proves nothing, because the table was dropped or was never ready. */
  readonly endsAt: number;
  /**
   * The kinds of write that depend on whether their row exists. In a preloaded table, as in SQL, that is all of them. Otherwise
   * a write is blind, as in Elle, unless the history shows that one of its kind found no row.
   */
  readonly #conditional: ReadonlySet<Json>;
  readonly #predicates = new Map<string, Predicate>();

  /**
   * @param ignored the operations that are skipped without a report.
   * @throws UsageError with the line of an invalid invocation.
   */
  constructor(source: History, ignored: readonly string[] = []) {
    this.source = source;
    const preload = source.operations.find(({ invoke }) => invoke.f === "preload");
    this.isPreloaded = preload !== undefined;
    this.endsAt = preload === undefined ? Infinity : endOfTable(source.operations);
    this.#conditional = new Set(this.isPreloaded ? Object.keys(WRITTEN) : missedKindsOf(source));
    if (preload !== undefined) this.#preload(preload.invoke);
    source.operations.forEach((operation, at) => {
      const { f, value } = operation.invoke;
      if (this.isPreloaded && (f === "preload" || f === "drop")) return;
      if (isInit(f, value)) this.#init(operation, source.operations[at + 1]);
      else if (f === "txn" || (isJsonArray(value) && value.length > 0 && value.every(isStep)))
        this.#add(operation, stepsOf(operation.invoke), operation.completion?.value ?? null);
      else if (!ignored.includes(f)) noteOther(this.skipped, operation);
    });
  }

  get hasLookups(): boolean {
    return this.#conditional.size > 0;
  }

  #preload(invoke: Op): void {
    const { data } = preloadSchema.safeParse(invoke.value);
    if (data === undefined)
      throw wrongLine(
        invoke,
        `${shown(invoke.value)} is not a valid preload`,
        'Give the number of rows and of groups, as in {"rows": 100, "groups": 5}. The limit is a million rows.',
      );
    for (let id = 0; id < data.rows; id++) this.table.rowOf(id, [id % data.groups, 0]);
  }

  /** An `init` is the initial state only if it succeeded before all transactions. Otherwise it is one of them. */
  #init(operation: Operation, next: Operation | undefined): void {
    const { completion, invoke } = operation;
    const rows = this.#rowsIn(invoke.value);
    if (rows === null)
      throw wrongLine(
        invoke,
        `${shown(invoke.value)} is not a valid init`,
        "Give a map of keys and values, or a list of [key, value].",
      );
    const nextAt = next && this.source.facts.hasRealTime ? next.invoke.index : Infinity;
    if (
      completion?.type === "ok" &&
      completion.index < nextAt &&
      this.transactions.length === 0 &&
      this.table.rows.length === 0
    )
      for (const [key, value] of rows) this.table.rowOf(key, value);
    else
      this.#add(
        operation,
        rows.map((row) => ["insert", ...row]),
        null,
      );
  }

  #add(operation: Operation, requests: readonly Step[], response: Json): void {
    const transaction = this.#begin(operation);
    const isAnswered = transaction.outcome === OK && response !== null;
    const replies =
      isAnswered && isJsonArray(response) && response.length === requests.length ? response : null;
    if (isAnswered && replies === null) this.#mismatch(operation.invoke.value, response);
    if (lacksReadResults(operation)) this.skipped.add(WITHOUT_RESULT, lineOf(operation.invoke));
    const optional =
      transaction.outcome === INFO ? optionalWrites(requests, this.#conditional) : [];
    const steps = requests.map((request, at) =>
      optional.includes(request) ? null : this.#step(transaction, request, replies?.[at]),
    );
    transaction.steps = steps.every((step) => step !== null)
      ? steps
      : steps.filter((step) => step !== null);
    for (const request of optional) {
      const alone = this.#begin(operation);
      alone.steps = [this.#step(alone, request, undefined) as RowVersion];
    }
  }

  #begin(operation: Operation): RowTransaction {
    const isLate = (operation.completion?.index ?? 0) > this.endsAt;
    const outcome = isLate ? INFO : OUTCOMES[outcomeOf(operation)];
    const completedAt = outcome === INFO ? Infinity : (operation.completion?.index ?? Infinity);
    const transaction = {
      operation,
      outcome,
      invokedAt: operation.invoke.index,
      completedAt,
      steps: [],
    };
    this.transactions.push(transaction);
    return transaction;
  }

  /** Null for a read without a result. */
  #step(
    transaction: RowTransaction,
    request: Step,
    reply: Json | undefined,
  ): RowVersion | RowRead | MissedWrite | null {
    // Destructuring by index avoids an iterator for each micro-operation.
    const { 0: f, 1: subject, 2: value = null } = request;
    const { 0: done, 2: result } =
      isJsonArray(reply) && jsonEqual(reply[1] ?? null, subject) ? reply : [];
    if (f === "r" || f === "rp") {
      const predicate =
        f === "rp" ? this.#predicateOf(subject, transaction.operation.invoke) : null;
      if (done !== f || result === undefined) return this.#mismatch(request, reply);
      const returned = f === "rp" ? this.#rowsIn(result) : [[subject, result] as const];
      return returned === null ? this.#mismatch(request, reply) : { f, predicate, returned };
    }
    if (f !== "insert" && done === "r" && result === null)
      return { f: "no-row", key: subject, lookup: MISSED[f] };
    if (done !== f || !jsonEqual(result ?? null, value)) this.#mismatch(request, reply);
    const lookup = done === f && this.#conditional.has(f) ? WRITTEN[f] : undefined;
    return this.table.write(f, this.table.rowOf(subject), value, transaction, lookup);
  }

  #predicateOf(written: Json, invoke: Op): Predicate {
    const name = JSON.stringify(written);
    const predicate = this.#predicates.get(name) ?? parsePredicate(written, invoke);
    this.#predicates.set(name, predicate);
    return predicate;
  }

  /** Reads a map or a list of pairs. Clojure programs often have nil in place of an empty map. */
  #rowsIn(value: Json): readonly RowValue[] | null {
    const elements = elementsOf(value ?? []);
    if (elements !== null) return elements.every(isPair) ? elements : null;
    if (!isJsonObject(value) || "#map" in value) return pairsOf(value);
    // JSON turns the numbers among an object's keys into strings.
    const isNumber = (name: string) =>
      /^(0|-?[1-9]\d*)(\.\d+)?$/.test(name) && !this.source.view(stringKeysOf).has(name);
    return Object.entries(value).map(([name, each]) => [
      isNumber(name) ? exactNumber(name) : name,
      each,
    ]);
  }

  #mismatch(request: Json, reply: Json | undefined): null {
    if (reply === undefined) return null;
    const problem = `the response ${shown(reply)} does not match the request ${shown(request)}`;
    this.wrongShapes.push({ transaction: this.transactions.length - 1, problem });
    return null;
  }
}

/** A replay sends its operations at their recorded times, so they can overlap the preload or the drop of their table. */
function endOfTable([first, ...others]: readonly Operation[]): number {
  const isLoaded = first?.invoke.f === "preload" && first.completion?.type === "ok";
  if (!isLoaded || first.completion.index > (others[0]?.invoke.index ?? Infinity)) return -1;
  return (
    others.find(({ invoke: { f } }) => f === "drop" || f === "preload")?.invoke.index ?? Infinity
  );
}

/** An `init` with micro-operations is an ordinary transaction. */
function isInit(f: string, value: Json): boolean {
  if (f !== "init") return false;
  if (!isJsonArray(value)) return isJsonObject(value);
  return value.length > 0 && !value.every(isStep) && value.every(isPair);
}

/** The keys that are strings where JSON keeps their type: in micro-operations and in lists of pairs. */
function stringKeysOf({ operations }: History): ReadonlySet<Json> {
  const keys = new Set<Json>();
  const addAll = (rows: Json) => {
    for (const row of elementsOf(rows) ?? []) if (isPair(row)) keys.add(row[0]);
  };
  for (const { completion, invoke } of operations) {
    if (isInit(invoke.f, invoke.value)) addAll(invoke.value);
    else
      for (const steps of [invoke.value, completion?.value ?? null].filter(isJsonArray))
        for (const step of steps.filter(isJsonArray))
          if (step[0] === "rp") addAll(step[2] ?? null);
          else keys.add(step[1] ?? null);
  }
  return keys;
}

function stepsOf(invoke: Op): readonly Step[] {
  const { value } = invoke;
  if (isJsonArray(value) && value.every(isStep)) return value;
  const wrong = isJsonArray(value) ? (value.find((step) => !isStep(step)) ?? null) : value;
  throw wrongLine(
    invoke,
    `${shown(wrong)} is not a valid micro-operation on rows`,
    'A transaction is a list of ["r", key, null], ["rp", predicate, null], ["w", key, value], ["insert", key, value] and ["delete", key]. A written value must not be null.',
  );
}

function isStep(step: Json): step is Step {
  if (!isJsonArray(step) || step.length > 3 || (step[1] ?? null) === null) return false;
  const [f, hasValue] = [step[0], (step[2] ?? null) !== null];
  return f === "r" || f === "rp" || (hasValue ? f === "w" || f === "insert" : f === "delete");
}

/**
 * The updates and deletes that may have found no row. Without a response, each of them may be missing even if the
 * transaction committed, so each counts as an indeterminate transaction of its own.
 */
function optionalWrites(
  requests: readonly Step[],
  conditional: ReadonlySet<Json>,
): readonly Step[] {
  const inserted = new Set(requests.filter(([f]) => f === "insert").map(([, key]) => key));
  return requests.filter(([f, key]) => f !== "insert" && conditional.has(f) && !inserted.has(key));
}

/** The kinds of write, of `w` and `delete`, that found no row at least once. */
function missedKindsOf({ operations }: History): ReadonlySet<Json> {
  const kinds = new Set<Json>();
  for (const { completion, invoke } of operations) {
    const replies = completion?.type === "ok" ? completion.value : null;
    if (!isJsonArray(invoke.value) || !isJsonArray(replies)) continue;
    invoke.value.forEach((request, at) => {
      const [f, reply] = [isJsonArray(request) ? request[0] : null, replies[at] ?? null];
      if ((f === "w" || f === "delete") && isJsonArray(reply) && reply[0] === "r") kinds.add(f);
    });
  }
  return kinds;
}
