import type { TraceEvent } from "../../core/history/trace.ts";
import type { Step } from "./step.ts";

/** The table of each kind of statement, in the text after its keyword. */
const TABLES: Readonly<Record<string, RegExp>> = {
  SELECT: /\bFROM ([\w.]+)/i,
  DELETE: /^FROM ([\w.]+)/i,
  INSERT: /^INTO ([\w.]+)/i,
  UPDATE: /^([\w.]+)/,
};
const LOCKING = /\bFOR (?:UPDATE|SHARE|NO KEY)/i;

interface Statement {
  readonly id: number;
  readonly operation: number | null;
  readonly type: string;
  readonly table: string;
  /** The WHERE clause with its values. Equal conditions stand for equal rows. */
  readonly condition: string;
  readonly values: readonly string[];
}

/** The events of the SQL statements that write a row that two operations use, and of the last reads before them. */
export function onSharedRows(
  steps: readonly { readonly step: Step; readonly event: TraceEvent }[],
): ReadonlySet<number> {
  const all = steps.flatMap(({ event, step }) => statementIn(event, step.operation) ?? []);
  const shared = all.filter(({ condition, operation, table, type }) =>
    all.some(
      (it) =>
        type !== "INSERT" &&
        it.operation !== operation &&
        it.table === table &&
        it.condition === condition,
    ),
  );
  // A read that takes a lock cannot be stale.
  const checks = shared.filter((it) => it.type === "SELECT" && !LOCKING.test(it.condition));
  const checksBefore = ({ id, table }: Statement) =>
    checks.filter((it) => it.table === table && it.id < id);
  const checked = all.filter((it) => it.type !== "SELECT" && checksBefore(it).length > 0);
  const wasLookedFor = (insert: Statement): boolean =>
    checksBefore(insert).some(({ values }) => values.some((it) => insert.values.includes(it)));
  const strongestFirst = [
    shared.filter(({ type }) => type !== "SELECT"),
    checked.filter(({ type }) => type !== "INSERT"),
    checked.filter(wasLookedFor),
  ];
  const writes = strongestFirst.find((it) => it.length > 0) ?? [];
  const lastChecks = new Map(
    writes.flatMap(checksBefore).map((it) => [`${it.operation} ${it.table} ${it.condition}`, it]),
  );
  return new Set([...writes, ...lastChecks.values()].map(({ id }) => id));
}

function statementIn(event: TraceEvent, operation: number | null): Statement | undefined {
  if (event.kind !== "sent") return undefined;
  const { detail, id, type } = event;
  const [, sql = "", list] = /^(.*?)(?: \[(.*)\])?$/.exec(detail.replaceAll('"', "")) ?? [];
  const table = TABLES[type]?.exec(sql)?.[1];
  if (table === undefined) return undefined;
  const values = list?.split(", ") ?? [];
  const where = /\bWHERE (.*?)(?: RETURNING .*)?$/i.exec(sql)?.[1] ?? sql;
  const condition = where.replace(/\$(\d+)/g, (_, at) => values[at - 1] ?? `unknown in ${id}`);
  return { id, operation, type, table, condition, values };
}
