// Translates between the operations of a history and the statements of a client.

import { assertNever } from "../../harness/core/assert.ts";
import type { Row, RowResult, RowStatement } from "../../harness/core/history/row-statements.ts";
import type { Json } from "../../harness/core/values/json.ts";
import type { MicroOp, Preload } from "./dataset.ts";

/** Consecutive inserts or deletes in one table become one statement. */
export function statementsOf(txn: readonly MicroOp[], tables: readonly string[]): RowStatement[] {
  const all: RowStatement[] = [];
  for (const next of txn.map((it) => statementOf(it, tables))) {
    const last = all.at(-1)?.table === next.table ? all.at(-1) : undefined;
    if (last?.type === "insert" && next.type === "insert")
      all[all.length - 1] = { ...last, rows: [...last.rows, ...next.rows] };
    else if (last?.type === "delete" && next.type === "delete")
      all[all.length - 1] = { ...last, ids: [...last.ids, ...next.ids] };
    else all.push(next);
  }
  return all;
}

function statementOf(op: MicroOp, tables: readonly string[]): RowStatement {
  const table = tables[(op[0] === "rp" ? op[1][1] : op[1]) % tables.length] as string;
  if (op[0] === "rp") return { table, type: "select", group: op[1][1] };
  if (op[0] === "r") return { table, type: "read", id: op[1] };
  if (op[0] === "delete") return { table, type: "delete", ids: [op[1]] };
  const row = { id: op[1], group: op[2][0], version: op[2][1] };
  return op[0] === "w" ? { table, type: "update", row } : { table, type: "insert", rows: [row] };
}

/** A write that found no row is recorded as a read of nothing. */
export function microOpsOf(statement: RowStatement, result: RowResult): readonly Json[] {
  const found = Array.isArray(result) ? result.map(entryOf) : [];
  switch (statement.type) {
    case "insert":
      return statement.rows.map((row) => ["insert", ...entryOf(row)]);
    case "update":
      return [result === 0 ? ["r", statement.row.id, null] : ["w", ...entryOf(statement.row)]];
    case "delete":
      return statement.ids.map((id) => (result === 0 ? ["r", id, null] : ["delete", id]));
    case "read": {
      // Several rows, or another row, are a value that was never written.
      const isWrong = found.some(([id], at) => at > 0 || id !== statement.id);
      return [["r", statement.id, isWrong ? found : (found[0]?.[1] ?? null)]];
    }
    case "select":
      return [["rp", ["group", statement.group], found]];
    case "create":
    case "drop":
    case "scan":
    case "pause":
      return [];
    default:
      return assertNever(statement);
  }
}

export function* preloadStatements(
  { groups, rows }: Preload,
  tables: readonly string[],
  batchSize: number,
): Iterable<RowStatement> {
  for (const [first, table] of tables.entries()) {
    yield { table, type: "create" };
    for (let id = first; id < rows; ) {
      const batch: Row[] = [];
      for (; id < rows && batch.length < batchSize; id += tables.length)
        batch.push({ id, group: id % groups, version: 0 });
      yield { table, type: "insert", rows: batch };
    }
  }
}

/** The rows that are not as they were preloaded, and the ranges of preloaded ids that are missing. */
export function differences(found: readonly Row[], preloaded: Preload) {
  const seen = new Uint8Array(preloaded.rows);
  const twice = new Set<number>();
  for (const { id } of found) {
    if (seen[id]) twice.add(id);
    seen[id] = 1;
  }
  const isUnchanged = ({ group, id, version }: Row) =>
    seen[id] && !twice.has(id) && version === 0 && group === id % preloaded.groups;
  const missing: [from: number, to: number][] = [];
  for (let id = seen.indexOf(0); id !== -1; id = seen.indexOf(0, id + 1)) {
    const last = missing.at(-1);
    if (last?.[1] === id - 1) last[1] = id;
    else missing.push([id, id]);
  }
  return { rows: found.filter((it) => !isUnchanged(it)).map(entryOf), missing };
}

function entryOf({ group, id, version }: Row) {
  return [id, [group, version]] as const;
}
