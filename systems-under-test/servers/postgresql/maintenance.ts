import type { MaintenanceTable } from "../../../harness/cluster/server/server.ts";
import { TABLE_TIMEOUT_MS } from "../../../harness/core/history/row-statements.ts";
import { withSqlConnection } from "../sql/connection.ts";
import { type RunSql, tableMaintenance } from "../sql/maintenance.ts";
import { connectTo } from "./connection.ts";

const onTable = tableMaintenance(connectTo, async (run) => {
  // At the clients' isolation level, the server could abort an operation for conflicts with them.
  await run("SET default_transaction_isolation = 'read committed'; SET lock_timeout = '5s'");
  return run(`SELECT relname AS value FROM pg_class WHERE relkind = 'r' AND relname LIKE 'faultline%'
    ORDER BY pg_relation_size(oid) * random() DESC NULLS LAST LIMIT 1`);
});

const onPrimary = (work: Parameters<typeof onTable>[0]) => ({
  run: onTable(work),
  on: "leader" as const,
});

/** `TRUNCATE` and the forms of `ALTER TABLE` that rewrite a table are missing, because they are not MVCC-safe. */
export const MAINTENANCE: MaintenanceTable = {
  reindex: onPrimary(reindexConcurrently),
  "reindex-blocking": onPrimary((run, table) => run(`REINDEX TABLE ${table}`)),
  vacuum: onPrimary((run, table) => run(`VACUUM (FREEZE, ANALYZE) ${table}`)),
  "vacuum-full": onPrimary((run, table) => run(`VACUUM FULL ${table}`)),
  cluster: onPrimary((run, table) => run(`CLUSTER ${table} USING ${table}_pkey`)),
  checkpoint: (node) =>
    withSqlConnection(connectTo(node), ({ query }) => query("CHECKPOINT", [], TABLE_TIMEOUT_MS)),
};

async function reindexConcurrently(run: RunSql, table: string): Promise<unknown> {
  // An interrupted rebuild leaves invalid indexes, which the manual says to drop.
  const invalid = `SELECT indexrelid::regclass AS value FROM pg_index WHERE indrelid = '${table}'::regclass AND NOT indisvalid`;
  for (const index of await run(invalid)) await run(`DROP INDEX CONCURRENTLY ${index}`);
  const [version] = await run("SELECT current_setting('server_version_num') AS value");
  return run(`REINDEX TABLE ${Number(version) >= 120_000 ? "CONCURRENTLY" : ""} ${table}`);
}
