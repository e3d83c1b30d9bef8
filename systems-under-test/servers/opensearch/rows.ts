import type { ServerEndpoint } from "../../../harness/cluster/server/endpoint.ts";
import { DefiniteFailure } from "../../../harness/cluster/server/server-client.ts";
import { assertNever } from "../../../harness/core/assert.ts";
import type { Row, RowResult, RowStatement } from "../../../harness/core/history/row-statements.ts";
import { broadcast, call, find, WRITE_TIMEOUT } from "./call.ts";

/** The most that one search may return. */
const PAGE_SIZE = 10_000;
const FIELDS = "_source=id,group,version";
/** Without doc values, a query of `group` can use only the inverted index. */
const PROPERTIES = { id: { type: "integer" }, group: { type: "keyword", doc_values: false } };

/** Executes a single statement. A table is an index with one shard. */
export async function execute(
  node: ServerEndpoint,
  [statement, ...others]: readonly RowStatement[],
): Promise<RowResult> {
  if (!statement || statement.type === "pause" || others.length > 0)
    throw new DefiniteFailure("OpenSearch has no transactions");
  const { table } = statement;
  switch (statement.type) {
    case "create":
      await execute(node, [{ type: "drop", table }]);
      await call(node, "PUT", table, { mappings: { properties: PROPERTIES } });
      return null;
    case "drop":
      await call(node, "DELETE", `${table}?ignore_unavailable=true`);
      return null;
    case "insert": {
      const padding = " ".repeat(node.load?.valueSize ?? 0);
      const linesOf = (row: Row) => [{ create: { _id: row.id } }, { ...row, padding }];
      await bulk(node, table, statement.rows.flatMap(linesOf));
      return null;
    }
    case "update": {
      const { row } = statement;
      if (!(await find(node, `${table}/_doc/${row.id}?${FIELDS}`))) return 0;
      // A resent update can look like a no-op, which is acknowledged without the replicas.
      const path = `${table}/_update/${row.id}?retry_on_conflict=3&${WRITE_TIMEOUT}`;
      await call(node, "POST", path, { doc: row, detect_noop: false });
      return 1;
    }
    case "delete": {
      const lines: object[] = [];
      for (const _id of statement.ids)
        if (await find(node, `${table}/_doc/${_id}?${FIELDS}`)) lines.push({ delete: { _id } });
      if (lines.length > 0) await bulk(node, table, lines);
      // "not_found" counts too, because a resent delete gets that result after its first attempt has removed the row.
      return lines.length;
    }
    case "read": {
      const found = await find<Row>(node, `${table}/_doc/${statement.id}?${FIELDS}`);
      return found ? [found._source] : [];
    }
    case "select":
      return search(node, table, { term: { group: statement.group } });
    case "scan":
      if (!(await exists(node, table))) return [];
      await broadcast(node, `${table}/_refresh`);
      return search(node, table, statement.index ? { regexp: { group: ".+" } } : { match_all: {} });
    default:
      return assertNever(statement);
  }
}

async function bulk(node: ServerEndpoint, table: string, lines: readonly object[]): Promise<void> {
  const path = `${table}/_bulk?${WRITE_TIMEOUT}&filter_path=error,items.*.error.reason`;
  const { items: failed } = await call<{ items?: readonly object[] }>(node, "POST", path, lines);
  if (failed) throw new Error(JSON.stringify(failed[0]));
}

/** Asks the cluster manager. @throws if this node lags behind it, and so could search a copy that no longer gets writes. */
async function exists(node: ServerEndpoint, table: string): Promise<boolean> {
  type State = { version: number; routing_table: { indices: object } };
  const path = `_cluster/state/version,routing_table/${table}?cluster_manager_timeout=1s`;
  const current = await call<State>(node, "GET", path);
  const own = await call<State>(node, "GET", `${path}&local=true`);
  if (own.version < current.version) throw new Error(`${node.name} has an old cluster state`);
  return table in current.routing_table.indices;
}

async function search(node: ServerEndpoint, table: string, query: object): Promise<readonly Row[]> {
  type Page = { hits?: { hits: readonly { _source: Row }[] } };
  const path = `${table}/_search?${FIELDS}&allow_partial_search_results=false&filter_path=error,hits.hits._source`;
  const rows: Row[] = [];
  for (;;) {
    const last = rows.at(-1);
    const request = { query, size: PAGE_SIZE, sort: "id", search_after: last && [last.id] };
    const hits = (await call<Page>(node, "POST", path, request)).hits?.hits ?? [];
    rows.push(...hits.map((it) => it._source));
    if (hits.length < PAGE_SIZE) return rows;
  }
}
