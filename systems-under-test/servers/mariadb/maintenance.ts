import type { MaintenanceTable } from "../../../harness/cluster/server/server.ts";
import { type RunSql, tableMaintenance } from "../sql/maintenance.ts";
import { connectTo } from "./connection.ts";

const ONLINE = "ALGORITHM=INPLACE, LOCK=NONE";

const onTable = tableMaintenance(connectTo, async (run) => {
  await run("SET lock_wait_timeout = 5");
  return run(`SELECT table_name AS value FROM information_schema.tables
    WHERE table_schema = 'test' AND table_name LIKE 'faultline%' ORDER BY table_rows * RAND() DESC LIMIT 1`);
});

/** Galera replicates these statements to the other nodes. */
const onOne = (work: Parameters<typeof onTable>[0]) => ({ run: onTable(work), on: "one" as const });

/** For InnoDB, in MariaDB, Galera and MySQL. */
export const MAINTENANCE: MaintenanceTable = {
  reindex: onOne(reindex),
  rebuild: onOne((run, table) => run(`ALTER TABLE ${table} FORCE, ${ONLINE}`)),
  copy: onOne((run, table) => run(`ALTER TABLE ${table} FORCE, ALGORITHM=COPY`)),
  optimize: onOne((run, table) => run(`OPTIMIZE TABLE ${table}`)),
  analyze: onOne((run, table) => run(`ANALYZE TABLE ${table}`)),
  flush: onOne((run, table) => run(`FLUSH TABLES ${table}`)),
};

/** The server keeps an index that is dropped and added unchanged, so this alternates between two equivalent ones. */
async function reindex(run: RunSql, table: string): Promise<unknown> {
  const { length } = await run(`SELECT column_name AS value FROM information_schema.statistics
    WHERE table_schema = 'test' AND table_name = '${table}' AND index_name = 'by_group'`);
  const replace = `DROP INDEX by_group, ADD INDEX by_group (${length === 1 ? "grp, id" : "grp"})`;
  // A key-value table has only its primary index, which is the table itself.
  return run(`ALTER TABLE ${table} ${length === 0 ? "FORCE" : replace}, ${ONLINE}`);
}
