import type { History } from "../../core/history/history.ts";
import { shellWord } from "../../core/text/shell-word.ts";
import { elementsOf, wholeNumberOf, wordOf } from "../../core/values/exact.ts";
import type { Json } from "../../core/values/json.ts";
import type { LinearizableModelName } from "../linearizability/models.ts";
import { SCANS } from "../linearizability/scans.ts";
import { type Disguised, isTransaction, RegisterShape } from "./register-shape.ts";

/** What the operations of a history work on, and how to check them. */
export interface DataType {
  /** Completes the sentence "the history has ...". */
  readonly has: string;
  /** The checker to use by default. If there is none, `hint` gives the choices. */
  readonly checker?: string;
  /** The model to use for `linearizable`, if exactly one fits. */
  readonly model?: LinearizableModelName;
  /** The checker to use if the user says which transaction models must hold. Default: `checker`. */
  readonly transactionChecker?: string;
  readonly hint?: string;
}

export const REGISTERS: DataType = {
  has: "reads and writes of registers",
  checker: "linearizable",
  model: "cas-register",
};

const REGISTER_OPERATIONS: readonly string[] = [
  "read",
  "write",
  "cas",
  "delete",
  "create",
  ...SCANS,
];

/** The first row with an operation of the history applies: a lock history also has `write`. */
const BY_OPERATION: readonly (readonly [readonly string[], DataType])[] = [
  [["transfer"], { has: "transfers between accounts", checker: "bank" }],
  [
    ["acquire", "release", "lock", "unlock", "try-acquire", "try-lock"],
    { has: "operations on locks", checker: "lock", model: "mutex" },
  ],
  [
    ["enqueue", "dequeue", "drain"],
    {
      has: "operations on queues",
      checker: "queue",
      hint: "Use --checker queue, or check linearizability with --model fifo-queue or --model unordered-queue.",
    },
  ],
  [
    ["push", "pop"],
    {
      has: "push and pop operations, which can belong to a stack or a queue",
      hint: "Use --model stack for a stack, or --op push=enqueue --op pop=dequeue for a queue.",
    },
  ],
  [["add-and-get"], { has: "add-and-get on counters", checker: "linearizable", model: "counter" }],
  [
    ["inc", "incr", "increment", "dec", "decr", "decrement"],
    { has: "increments or decrements of counters", checker: "counter" },
  ],
  [["contains"], { has: "membership tests on sets", checker: "linearizable", model: "set" }],
  [["broadcast"], { has: "broadcast messages", checker: "set-full" }],
  [["generate"], { has: "requests for unique IDs", checker: "unique-ids" }],
  [["echo"], { has: "echo requests", checker: "echo" }],
  [["nack"], { has: "jobs that workers receive and acknowledge", checker: "jobs" }],
  [["watch"], { has: "watches of keys", checker: "watch" }],
  [["poll-watches"], { has: "streams of watches", checker: "watch-streams" }],
  [["leader"], { has: "requests for the leader", checker: "leader" }],
];

const KV: DataType = {
  has: "get, put and append operations",
  checker: "linearizable",
  model: "kv",
  hint: "Use --model kv for strings, or --op get=read --op put=write for registers.",
};

const OTHER_KV: DataType = {
  has: "get, put or append operations with values that are not strings",
  hint: "Use --op get=read --op put=write for registers, or --model log for appends to a log.",
};

const KAFKA: DataType = { has: "Kafka operations (send, poll)", checker: "kafka" };

const DISGUISED: Readonly<Record<Disguised, DataType>> = {
  transactions: {
    has: "transactions named read and write, as in Jepsen's long-fork workload",
    transactionChecker: "rw-register",
    // That workload does not test strict serializability, so the default model could raise a false alarm.
    hint: "Use --checker rw-register with the model that must hold, such as --consistency-models snapshot-isolation.",
  },
  set: {
    has: "writes of single elements and reads of whole collections",
    hint: "If write inserts into a set, use --op write=add --checker set-full, and add --claims linearizable to forbid stale reads. If a register starts as a collection, give it with --initial.",
  },
  "versioned-register": {
    has: "registers with values of the form [version, value]",
    checker: "linearizable",
    model: "versioned-register",
  },
  "unwritten-collection": {
    has: "reads of collections, and no operation that changes them",
    hint: "Use --checker bank for balances or --checker set-full for sets. For a register, give its first value with --initial.",
  },
};

/** Infers the data type from the names of the operations and the shapes of their values. */
export function dataTypeOf(history: History, initial: Json): DataType {
  const names = new Set(history.operations.map(({ invoke }) => invoke.f));
  const has = (...some: readonly string[]) => some.some((name) => names.has(name));
  const others = [...names].filter((name) => !REGISTER_OPERATIONS.includes(name));
  if (others.length === 0) return registerType(history, initial);
  const byName = BY_OPERATION.find(([some]) => has(...some));
  if (byName !== undefined) return byName[1];
  if (has("poll") && has("scan", "transaction"))
    return { has: "polls of a consumer group", checker: "consumer-group" };
  if (has("send", "assign", "subscribe") || (has("poll") && !has("append"))) return KAFKA;
  if (has("add")) return addType(history, has("remove"));
  if (has("get", "put") || (has("append") && names.size === 1 && !hasTransactions(history)))
    return holdsStrings(history) ? KV : OTHER_KV;
  if (has("txn") || hasTransactions(history)) return transactionType(history);
  if (has("append"))
    return {
      has: "appends that can belong to a log, a string or a set",
      hint: "Use --model log for a log with offsets, --op read=get for strings, or --op append=add for a set.",
    };
  return {
    has: `the operation '${others[0]}', which no checker knows`,
    hint: `Map it to a known operation, such as read, write, cas, add or enqueue, with --op ${shellWord(others[0] ?? "")}=NAME. If it neither reads nor changes the data, add --op ${shellWord(others[0] ?? "")}=ignore. docs/histories.md lists the operations of each checker.`,
  };
}

function registerType(history: History, initial: Json): DataType {
  const shape = new RegisterShape(initial);
  for (const op of history.ops) shape.visit(op);
  const { disguised } = shape;
  if (disguised === null) return REGISTERS;
  const type = disguised === "transactions" ? transactionType(history) : null;
  return type?.checker === "list-append" ? type : DISGUISED[disguised];
}

function holdsStrings({ operations }: History): boolean {
  return operations.every(
    ({ invoke: { f, value } }) => (f !== "put" && f !== "append") || typeof value === "string",
  );
}

function hasTransactions({ operations }: History): boolean {
  return operations.some(({ invoke }) => isTransaction(invoke.value));
}

function transactionType({ operations }: History): DataType {
  const kinds = new Set<Json | undefined>();
  let readsLists = false;
  for (const { invoke, completion } of operations) {
    const { value } = completion?.type === "ok" && completion.value !== null ? completion : invoke;
    for (const micro of Array.isArray(value) ? value : []) {
      if (!Array.isArray(micro)) continue;
      kinds.add(wordOf(micro[0] ?? null));
      readsLists ||= micro[0] === "r" && Array.isArray(micro[2]);
    }
  }
  if (kinds.has("send") || kinds.has("poll")) return KAFKA;
  if (kinds.has("append") && kinds.has("w"))
    return {
      has: "transactions with both appends to lists and writes to registers",
      hint: "Split the history: --checker list-append checks appends, and --checker rw-register checks writes.",
    };
  if (!kinds.has("append") && ["insert", "delete", "rp"].some((kind) => kinds.has(kind)))
    return { has: "transactions with inserts, deletes or predicate reads", checker: "rw-register" };
  if (kinds.has("append") || (readsLists && !kinds.has("w")))
    return { has: "transactions that append to lists", checker: "list-append" };
  return { has: "transactions on registers", checker: "rw-register", model: "multi-register" };
}

/** Sets and counters both have `add`. Only their reads differ. */
function addType({ operations }: History, hasRemove: boolean): DataType {
  const reads = operations.flatMap(({ completion: end }) =>
    end?.type === "ok" && end.f.endsWith("read") && end.value !== null ? [end.value] : [],
  );
  const isNumber = (value: Json) => typeof value === "number" || wholeNumberOf(value) !== null;
  if (reads.length > 0 && reads.every((value) => elementsOf(value) !== null))
    return hasRemove
      ? { has: "adds, removes and reads of sets", checker: "linearizable", model: "set" }
      : { has: "adds and reads of sets", checker: "set-full", model: "set" };
  if (reads.length > 0 && reads.every(isNumber))
    return { has: "adds and reads of counters", checker: "counter", model: "counter" };
  const hasRead = operations.some(({ completion: end }) => end?.type === "ok" && end.f !== "add");
  if (!hasRead && !hasRemove) {
    // Both checkers answer "unknown" without a read, so the user need not choose.
    const fitsCounter = operations.every(
      ({ invoke }) => invoke.f !== "add" || wholeNumberOf(invoke.value) !== null,
    );
    return { has: "adds and no successful read", checker: fitsCounter ? "counter" : "set-full" };
  }
  return {
    has: "add operations, and its reads do not show whether they change a set or a counter",
    hint: "Use --checker set-full for a set, or --checker counter for a counter.",
  };
}
