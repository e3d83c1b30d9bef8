import { z } from "zod";
import { UsageError } from "../../core/errors.ts";
import { faultRecords } from "../../core/faults/faults.ts";
import { watchHeap } from "../../core/heap.ts";
import type { History, Operation } from "../../core/history/history.ts";
import { harnessNotes } from "../../core/history/notes.ts";
import { type Op, positionText } from "../../core/history/op.ts";
import { watchesSchema, watchResponsesSchema } from "../../core/history/watch-stream.ts";
import { invokedIndex } from "../health/excused.ts";

/** Keys and values that are written at one revision. A null value is a delete. */
export const batchSchema = z.array(z.tuple([z.string(), z.string().nullable()]));
const writtenSchema = z.object({ revision: z.int(), changes: batchSchema });
const polledSchema = z.object({ opened: watchesSchema, responses: watchResponsesSchema });
export type Written = z.infer<typeof writtenSchema>;
export type Polled = z.infer<typeof polledSchema>;

/** A change of one key, and the write or poll that shows it. */
export interface Change {
  readonly revision: number;
  readonly key: string;
  readonly value: string | null;
  readonly op: Op;
  /** The index of the write's invocation, if the write was acknowledged. */
  readonly invokedAt?: number;
}

export type Watch = Polled["opened"][number] & {
  readonly opened: Op;
  readonly responses: (Polled["responses"][number] & { readonly op: Op })[];
};

/** What a history shows about one folder of keys. */
export interface Recorded {
  readonly watches: readonly Watch[];
  /** Acknowledged changes, and those of indeterminate writes that a watch received. By {@link idOf}. */
  readonly changes: ReadonlyMap<string, Change>;
  /** The same changes in order of revision. */
  readonly log: readonly Change[];
  /** For each revision at which a compaction was requested or reported, the index of the first operation to do so. */
  readonly compactions: ReadonlyMap<number, number>;
  /** The indexes at which each compaction by an admin operation started and ended. Its revision is not recorded. */
  readonly adminCompactions: readonly { readonly from: number; readonly to: number }[];
  /** An earlier run on the same cluster may have written the revisions below this one. */
  readonly firstOwnRevision: number;
}

const HEAP_BYTES_PER_OPERATION = 4_000;

export const idOf = (revision: number, key: string): string => `${revision} ${key}`;

export function recordedIn(operations: readonly Operation[], history: History): Recorded {
  const watches = new Map<string, Watch>();
  const changes = new Map<string, Change>();
  const compactions = new Map<number, number>();
  const addCompaction = (revision: number, { index }: Op) =>
    compactions.set(revision, Math.min(index, compactions.get(revision) ?? index));
  const indeterminate = new Set<string>();
  for (const { completion: op, invoke } of operations) {
    if (op?.type === "fail") continue;
    if (invoke.f === "compact") addCompaction(parsedValue(invoke, z.int(), history), invoke);
    else if (invoke.f === "write" && op?.type === "ok") {
      const { changes: batch, revision } = parsedValue(op, writtenSchema, history);
      for (const [key, value] of batch)
        changes.set(idOf(revision, key), { revision, key, value, op, invokedAt: invoke.index });
    } else if (invoke.f === "write")
      for (const change of parsedValue(invoke, batchSchema, history))
        indeterminate.add(JSON.stringify(change));
    else if (invoke.f === "poll-watches" && op?.type === "ok") {
      const { opened, responses } = parsedValue(op, polledSchema, history);
      for (const it of opened)
        watches.set(`${op.process} ${it.id}`, { ...it, opened: op, responses: [] });
      for (const it of responses)
        watches.get(`${op.process} ${it.id}`)?.responses.push({ ...it, op });
    }
  }
  const acknowledged = new Set([...changes.values()].map(({ revision }) => revision));
  for (const { compacted, events = [], op } of [...watches.values()].flatMap(
    (it) => it.responses,
  )) {
    if (compacted !== undefined) addCompaction(compacted, op);
    for (const [revision, key, value] of events) {
      if (acknowledged.has(revision) || changes.has(idOf(revision, key))) continue;
      const written = JSON.stringify([key, value]);
      if (indeterminate.has(written))
        changes.set(idOf(revision, key), { revision, key, value, op });
      // Values are unique, so a put explains only one revision.
      if (value !== null) indeterminate.delete(written);
    }
  }
  const log = [...changes.values()].sort((a, b) => a.revision - b.revision);
  const firstOwnRevision = mayBeReused(operations[0]?.invoke.key, history)
    ? (log[0]?.revision ?? 0)
    : 0;
  // A skipped one counts too, because a request that timed out may have taken effect.
  const adminCompactions = faultRecords(history)
    .filter(
      ({ record }) =>
        (record.operation ?? record.fault) === "compaction" && record.phase === "start",
    )
    .map(({ op }) => ({ from: invokedIndex(op, history), to: op.index }));
  return {
    watches: [...watches.values()],
    changes,
    log,
    compactions,
    adminCompactions,
    firstOwnRevision,
  };
}

/** The workload names its folder after the seed, so a cluster that was already running may have older events in it. */
function mayBeReused(folder: Op["key"], history: History): boolean {
  const isNew = harnessNotes(history).some((it) => it.note === "began" && it.isNewCluster);
  return !isNew && String(folder).startsWith("streams-");
}

function parsedValue<Value>(op: Op, schema: z.ZodType<Value>, history: History): Value {
  watchHeap(HEAP_BYTES_PER_OPERATION, "Checking the watches");
  const { data, error } = schema.safeParse(op.value);
  if (error === undefined) return data;
  throw new UsageError(
    `${positionText(history.positionOf(op.index))}: '${op.f}' has the value ${JSON.stringify(op.value).slice(0, 80)}: ${z.prettifyError(error)}`,
    { hint: "The checker watch-streams needs a history of the workload watch-streams." },
  );
}
