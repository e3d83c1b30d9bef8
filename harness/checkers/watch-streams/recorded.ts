import { z } from "zod";
import { UsageError } from "../../core/errors.ts";
import { watchHeap } from "../../core/heap.ts";
import type { History, Operation } from "../../core/history/history.ts";
import { type Op, positionText } from "../../core/history/op.ts";
import { watchesSchema, watchResponsesSchema } from "../../core/history/watch-stream.ts";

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
  /** The revisions at which a compaction was requested or reported. */
  readonly compactions: ReadonlySet<number>;
}

const HEAP_BYTES_PER_OPERATION = 4_000;

export const idOf = (revision: number, key: string): string => `${revision} ${key}`;

export function recordedIn(operations: readonly Operation[], history: History): Recorded {
  const watches = new Map<string, Watch>();
  const changes = new Map<string, Change>();
  const compactions = new Set<number>();
  const indeterminate = new Set<string>();
  for (const { completion: op, invoke } of operations) {
    if (op?.type === "fail") continue;
    if (invoke.f === "compact") compactions.add(parsedValue(invoke, z.int(), history));
    else if (invoke.f === "write" && op?.type === "ok") {
      const { changes: batch, revision } = parsedValue(op, writtenSchema, history);
      for (const [key, value] of batch)
        changes.set(idOf(revision, key), { revision, key, value, op });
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
    if (compacted !== undefined) compactions.add(compacted);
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
  return { watches: [...watches.values()], changes, log, compactions };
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
