import { z } from "zod";
import type { Client, Session } from "../../harness/client/client.ts";
import { directRoute, perform } from "../../harness/client/exchange.ts";
import { UnusableResult } from "../../harness/client/outcomes.ts";
import { assertNever } from "../../harness/core/assert.ts";
import type { Completion } from "../../harness/core/history/op.ts";
import {
  type Row,
  type RowResult,
  type RowStatement,
  TABLE_TIMEOUT_MS,
} from "../../harness/core/history/row-statements.ts";
import type { NodeId } from "../../harness/core/ids.ts";
import { logUniform, random } from "../../harness/core/random.ts";
import type { Json } from "../../harness/core/values/json.ts";
import { plural } from "../../harness/core/values/plural.ts";
import type { WorkloadOptions } from "../workload.ts";
import { type MicroOp, tablesOf } from "./dataset.ts";
import type { RowsOp } from "./operations.ts";
import { differences, microOpsOf, preloadStatements, statementsOf } from "./statements.ts";

const BATCH = { rows: 2_000, bytes: 1_000_000 } as const;
const LONG_PAUSE_MS = { least: 50, most: 2_000 } as const;

const ROWS = {
  expected: "a list of rows with the integers id, group and version",
  schema: z.array(z.object({ id: z.int(), group: z.int(), version: z.int() })),
};
const COUNT = { expected: "the number of rows that it found", schema: z.int().nonnegative() };
const RESULTS = new Map<RowStatement["type"], typeof ROWS | typeof COUNT>([
  ["read", ROWS],
  ["select", ROWS],
  ["scan", ROWS],
  ["update", COUNT],
  ["delete", COUNT],
]);

export function openRowsClient(session: Session, node: NodeId, options: WorkloadOptions): Client {
  const { callTimeoutMs, load } = options;
  const batchSize = Math.min(BATCH.rows, Math.ceil(BATCH.bytes / (load?.valueSize ?? 1)));

  const send = (statements: readonly RowStatement[], extraMs: number) =>
    perform(directRoute(session, node, callTimeoutMs + extraMs), {
      request: { type: "rows", arguments: [statements] },
      changesState: statements.some(({ type }) => type !== "pause" && RESULTS.get(type) !== ROWS),
      // A client backs off after other failures, which would end the contention.
      onReply: ({ served, text = null }) =>
        served === true ? { type: "fail", error: ["txn-conflict", text] } : undefined,
      result: ({ value = null }) => checkedResults(statements, value),
    });

  /** Sends each statement alone. After a failure, the earlier writes remain. */
  async function sendEach(
    statements: Iterable<RowStatement>,
    resultOf: (results: readonly RowResult[]) => Json,
  ): Promise<Completion> {
    const results: RowResult[] = [];
    for (const statement of statements) {
      const done = await send([statement], TABLE_TIMEOUT_MS);
      if (done.type !== "ok")
        return results.length > 0 && statement.type !== "scan" ? { ...done, type: "info" } : done;
      results.push(...(done.value as RowResult[]));
      if (options.run?.interrupt.aborted) return { type: "info", error: "interrupted", node };
    }
    return { type: "ok", value: resultOf(results), node };
  }

  async function transact(txn: readonly MicroOp[], tables: readonly string[]): Promise<Completion> {
    const statements = withPauses(statementsOf(txn, tables), load?.statementPauseMs);
    const pausesMs = statements.reduce((sum, it) => sum + (it.type === "pause" ? it.ms : 0), 0);
    const done = await send(statements, pausesMs);
    if (done.type !== "ok") return done;
    const results = done.value as readonly RowResult[];
    return { ...done, value: statements.flatMap((it, at) => microOpsOf(it, results[at] ?? null)) };
  }

  return {
    close: () => session.close(),
    invoke(invocation) {
      const op = invocation as RowsOp;
      const tables = tablesOf(op.key);
      switch (op.f) {
        case "txn":
          return transact(op.value, tables);
        case "preload":
          return sendEach(preloadStatements(op.value, tables, batchSize), () => op.value);
        case "compare":
          return sendEach(
            tables.map((table) => ({ table, type: "scan", index: op.value.index })),
            (found) => ({ ...op.value, ...differences(found.flat() as Row[], op.value.preloaded) }),
          );
        case "drop":
          return sendEach(
            tables.map((table) => ({ table, type: "drop" })),
            () => null,
          );
        default:
          return assertNever(op);
      }
    },
  };
}

/** @throws UnusableResult for a mistake in the client, which must not look like wrong data. */
function checkedResults(statements: readonly RowStatement[], results: Json): Json {
  const wrong = (value: Json, expected: string) =>
    new UnusableResult(`client.rows returned ${JSON.stringify(value)?.slice(0, 100)}${expected}`);
  if (!Array.isArray(results) || results.length !== statements.length)
    throw wrong(results, ": expected a list with one result for each statement");
  return statements.map((statement, at) => {
    const kind = RESULTS.get(statement.type);
    if (kind === undefined) return null;
    // Go writes an empty list as null.
    const result = kind === ROWS ? (results[at] ?? []) : results[at];
    if (!kind.schema.safeParse(result).success)
      throw wrong(result, ` for '${statement.type}': expected ${kind.expected}`);
    // The rows of a bulk delete were inserted together, and nothing else writes them.
    const ids = statement.type === "delete" ? statement.ids.length : 1;
    if (kind === COUNT && result !== 0 && result !== ids)
      throw wrong(
        result,
        ` for '${statement.type}' of ${plural(ids, "id")}: expected 0 or ${ids}, the number of rows that it found`,
      );
    return result;
  });
}

/** The pauses follow from the statements, so that a replay repeats them. */
function withPauses(statements: readonly RowStatement[], shortMs = 0): readonly RowStatement[] {
  const [first, last] = [statements[0], statements.at(-1)];
  const isLong = first?.type === "select" && last?.type === "select" && first.group === last.group;
  if (first === last || !(isLong || shortMs)) return statements;
  const stream = random(0, "pauses", JSON.stringify(statements));
  const longAt = isLong ? stream.below(statements.length - 1) : -1;
  return statements.flatMap((it, at) => {
    const paused = (ms: number): RowStatement[] => [it, { table: it.table, type: "pause", ms }];
    if (at === longAt) return paused(logUniform(stream, LONG_PAUSE_MS.least, LONG_PAUSE_MS.most));
    return shortMs && stream.chance(1, 5) ? paused(stream.between(1, shortMs)) : it;
  });
}
