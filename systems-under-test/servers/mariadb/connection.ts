import type { ReachedNode, ServerCluster } from "../../../harness/cluster/server/server.ts";
import { pollUntil } from "../poll-until.ts";
import { type SqlConnection, type SqlResult, withSqlConnection } from "../sql/client.ts";
import { forEachTable } from "../sql/tables.ts";

/** Shorter than the client's request timeout. */
const TIMEOUT_MS = 900;

export async function connectTo({ host, port }: ReachedNode): Promise<SqlConnection> {
  const { default: mysql } = await import("mysql2/promise");
  const connection = await mysql.createConnection({
    host,
    port,
    user: "root",
    database: "test",
    connectTimeout: TIMEOUT_MS,
  });
  // The pending request receives the same error.
  connection.on("error", () => {});
  return {
    async query(sql, values = []) {
      const [response] = await connection.query({ sql, values: [...values], timeout: TIMEOUT_MS });
      const isList = Array.isArray(response);
      return {
        rows: isList ? (response as unknown as SqlResult["rows"]) : [],
        changed: isList ? 0 : response.affectedRows,
      };
    },
    end: () => connection.destroy(),
  };
}

export async function createTable({
  nodes: [first],
  settings,
  signal,
}: ServerCluster): Promise<void> {
  const create =
    "CREATE TABLE IF NOT EXISTS faultline_kv (k VARCHAR(40) PRIMARY KEY, value MEDIUMTEXT)";
  if (!first) return;
  for (const text of forEachTable(create, settings))
    await pollUntil("the table to be created", signal, () =>
      withSqlConnection(connectTo(first), ({ query }) => query(text)),
    );
}
