import { z } from "zod";
import type { Op } from "../../../core/history/op.ts";
import { wrongLine } from "../../../core/history/wrong-line.ts";
import { isPair, type Json, jsonEqual } from "../../../core/values/json.ts";
import { shown } from "../input/collector.ts";
import type { Row, RowValue, Table } from "./table.ts";

const comparisonSchema = z.object({
  index: z.boolean(),
  final: z.boolean().default(false),
  rows: z.array(z.custom<RowValue>((row) => isPair(row as Json))),
  missing: z.array(z.tuple([z.int().min(0), z.int().max(1_000_000)])),
});

/**
 * Expands the result of a `compare`, which lists only how a whole table differs from its preload. `values` has each row that
 * was written or that differs, with null if it is absent.
 * @throws UsageError with the line of a result in another form.
 */
export function comparisonIn(completion: Op, table: Table) {
  const { data } = comparisonSchema.safeParse(completion.value);
  if (data === undefined)
    throw wrongLine(
      completion,
      `${shown(completion.value)} is not the result of a comparison`,
      'The form is {"index": true, "rows": [[id, value], ...], "missing": [[from, to], ...]}.',
    );
  const values = new Map<Row, Json>();
  const duplicates: Row[] = [];
  for (const [key, value] of data.rows) {
    const row = table.rowOf(key);
    // The first copy of a preloaded value is not listed.
    if (values.has(row) || jsonEqual(value, row.versions[0].value)) duplicates.push(row);
    values.set(row, value);
  }
  for (const [from, to] of data.missing)
    for (let id = from; id <= to; id++) values.set(table.rowOf(id), null);
  for (const { row, writer } of table.writes) {
    if ((writer?.invokedAt ?? 0) > completion.index) break;
    if (!values.has(row)) values.set(row, row.versions[0].value);
  }
  return { usesIndex: data.index, isFinal: data.final, values, duplicates };
}
