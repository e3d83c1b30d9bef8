import { clientHost } from "../../../harness/cluster/server/client-host.ts";
import type { ReachedNode } from "../../../harness/cluster/server/endpoint.ts";
import type { ServerCluster } from "../../../harness/cluster/server/server.ts";
import { firstResponse } from "../first-response.ts";
import { pollUntil } from "../poll-until.ts";
import { type SqlConnection, withSqlConnection } from "../sql/connection.ts";
import { forEachTable } from "../sql/tables.ts";

/** Shorter than the client's request timeout. */
const TIMEOUT_MS = 900;

export async function connectTo({ host, port }: ReachedNode): Promise<SqlConnection> {
  const { default: mysql } = await clientHost.importPackage<{
    default: typeof import("mysql2/promise");
  }>("mysql2/promise");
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
    async query(sql, values = [], timeout = TIMEOUT_MS) {
      const [response] = await connection.query({ sql, values: [...values], timeout });
      const isList = Array.isArray(response);
      return {
        rows: isList ? (response as never[]) : [],
        changed: isList ? 0 : response.affectedRows,
      };
    },
    end: () => connection.destroy(),
  };
}

/** The version in the server's greeting. Its fifth byte is the protocol's version, or 255 for an error. */
export async function greetingVersion(node: ReachedNode): Promise<string | undefined> {
  const greeting = await firstResponse(node, "");
  return greeting.charCodeAt(4) === 10 ? greeting.slice(5).split("\0")[0] : undefined;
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
