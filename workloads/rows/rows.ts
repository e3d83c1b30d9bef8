import { rowsCheckers } from "../../harness/checkers/transactions/rows/rows-checkers.ts";
import type { History } from "../../harness/core/history/history.ts";
import {
  concat,
  eachThread,
  emit,
  type Generator,
  onThreads,
  untilOk,
} from "../../harness/generator/index.ts";
import type { Workload, WorkloadOptions } from "../workload.ts";
import { openRowsClient } from "./client.ts";
import { keyOf, type Preload } from "./dataset.ts";
import { rowOperations } from "./generator.ts";
import { comparisons } from "./operations.ts";

export const rows: Workload = {
  name: "rows",
  aliases: [],
  summary: "transactions that insert, update and delete rows, and read them through an index",
  requests: ["rows"],
  keys: "any",
  generator: rowOperations,
  finalGenerator: finalComparisons,
  // Any table may be gone, so this drops one that never exists.
  requiredOperations: () => [{ f: "drop", key: keyOf(Number.MAX_SAFE_INTEGER, 1) }],
  awaitedOperations: ["preload", "compare"],
  waitingOperations: ["preload", "compare", "drop"],
  finalTimeoutMs: 30_000,
  openClient: openRowsClient,
  checkers: (claimed) => rowsCheckers(claimed),
};

/** One client of each node reads all datasets that are left. */
function finalComparisons({ nodes }: WorkloadOptions, history?: History): Generator {
  const left = new Map<string, Preload>();
  for (const { completion, invoke } of history?.operations ?? [])
    if (invoke.f === "drop") left.delete(String(invoke.key));
    else if (invoke.f === "preload" && completion?.type === "ok")
      left.set(String(invoke.key), invoke.value as Preload);
  const ops = [...left].flatMap(([key, preloaded]) =>
    comparisons({ key, preloaded }, { final: true }),
  );
  const reads = eachThread(concat(...ops.map((op) => untilOk(emit(op)))));
  const self: Generator = {
    next(context) {
      const readers = context.threads.filter((it) => typeof it === "number").slice(0, nodes.length);
      return onThreads((thread) => readers.some((it) => it === thread), reads).next(context);
    },
    update: () => self,
  };
  return self;
}
