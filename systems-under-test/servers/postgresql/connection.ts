import { clientHost } from "../../../harness/cluster/server/client-host.ts";
import type { ReachedNode, ServerEndpoint } from "../../../harness/cluster/server/endpoint.ts";
import type { ServerCluster } from "../../../harness/cluster/server/server.ts";
import { firstResponse } from "../first-response.ts";
import { pollUntil } from "../poll-until.ts";
import { type SqlConnection, withSqlConnection } from "../sql/connection.ts";
import { forEachTable } from "../sql/tables.ts";

/** Shorter than the client's request timeout. */
const TIMEOUT_MS = 900;

const CREATE_TABLE = "CREATE TABLE IF NOT EXISTS faultline_kv (k text PRIMARY KEY, value text)";

const POSTGRES = { user: "postgres", database: "postgres" };

export async function connectTo(
  { host, port }: ReachedNode,
  { database, user } = POSTGRES,
): Promise<SqlConnection> {
  const { default: pg } = await clientHost.importPackage<typeof import("pg")>("pg");
  const connection = new pg.Client({
    host,
    port,
    user,
    database,
    connectionTimeoutMillis: TIMEOUT_MS,
    query_timeout: TIMEOUT_MS,
    lock_timeout: TIMEOUT_MS,
  });
  // The pending request receives the same error.
  connection.on("error", () => {});
  await connection.connect();
  return {
    async query(text, values = [], timeoutMs = TIMEOUT_MS) {
      const request = { text, values: [...values], query_timeout: timeoutMs };
      // A text with several statements has a result for each.
      const { rowCount, rows = [] } = [await connection.query(request)].flat().at(-1) ?? {};
      return { rows, changed: rowCount ?? 0 };
    },
    end: () => void connection.end().catch(() => {}),
  };
}

/** Like `pg_isready`: a server that is still starting responds to the startup message with an error. */
export async function acceptsConnections(node: ReachedNode, user = "postgres"): Promise<boolean> {
  return (await firstResponse(node, startupMessage(user))).startsWith("R");
}

/** Only PostgreSQL 14 and newer report this. */
export async function acceptsWrites(node: ReachedNode): Promise<boolean> {
  return (await parameterOf(node, "in_hot_standby")) === "off";
}

export function runningVersion(node: ReachedNode): Promise<string | undefined> {
  return parameterOf(node, "server_version");
}

/** A parameter that the server reports to each new connection, before the ReadyForQuery message. */
async function parameterOf(node: ReachedNode, name: string): Promise<string | undefined> {
  const isComplete = (received: string) => received.endsWith("Z\0\0\0\x05I");
  const response = await firstResponse(node, startupMessage("postgres"), isComplete);
  return response.split(`${name}\0`)[1]?.split("\0")[0];
}

function startupMessage(user: string): string {
  const body = `\0\x03\0\0user\0${user}\0\0`;
  return `\0\0\0${String.fromCharCode(4 + body.length)}${body}`;
}

/** Creates the clients' tables through the first node. */
export async function createTable(
  { nodes: [first], settings, signal }: ServerCluster,
  connect: (node: ServerEndpoint) => Promise<SqlConnection>,
): Promise<void> {
  if (!first) return;
  for (const text of forEachTable(CREATE_TABLE, settings))
    await pollUntil("the table to be created", signal, () =>
      withSqlConnection(connect(first), ({ query }) => query(text)),
    );
}
