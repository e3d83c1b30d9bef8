import { setTimeout as sleep } from "node:timers/promises";
import pg from "pg";
import { reservePorts } from "../harness/cluster/server/reserve-ports.ts";
import { installPatches } from "../harness/simulator/nodejs/event-loop.ts";
import { Instance } from "../harness/simulator/servers/postgres/real/instance.ts";
import { bankHunt } from "../harness/simulator/servers/postgres/testing/bank.ts";
import {
  engineNamed,
  runWithPostgres,
} from "../harness/simulator/servers/postgres/testing/run-with-postgres.ts";
import { cpuMsOf } from "./support/tree-cpu.ts";

/**
 * Measures PostgreSQL in the simulator, in CPU time of this process and the server together.
 * - A statement through `pg`, against the same server and client outside the simulator, on loopback and without fsync.
 * - A run with three connections and no statement, which is the cost of a reset, against PGlite.
 * - A hunt with all faults, whose requests are transactions of five statements, against PGlite.
 *
 *     node dist/bench/sim-postgres.js [SEEDS]
 */
const SEEDS = Number(process.argv[2] ?? 30);
const STATEMENT_COUNT = 20_000;
const TABLE =
  "create table t as select generate_series(0, 999) as id, 0 as n; alter table t add primary key (id)";
const STATEMENTS = {
  select: "select n from t where id = $1",
  update: "update t set n = n + 1 where id = $1",
};

const outsideUs = await statementsOutside();
installPatches();
for (const [name, sql] of Object.entries(STATEMENTS)) {
  const repeat = (count: number) =>
    cpuMsOf(() =>
      runWithPostgres(
        `await a.query("${TABLE}"); for (let i = 0; i < ${count}; i++) await a.query("${sql}", [i % 1000]);`,
      ),
    );
  await repeat(STATEMENT_COUNT / 4);
  const insideUs =
    (1_000 * ((await repeat(STATEMENT_COUNT)) - (await repeat(0)))) / STATEMENT_COUNT;
  compare(`${name}, us`, insideUs, "outside the simulator", outsideUs[name] ?? 0);
}
await compareEngines(
  "reset, ms",
  async (engine) => (seed) => runWithPostgres("", { engine, seed }),
);
await compareEngines("seed of a hunt, ms", (engine) => bankHunt(engine, ["deposit"]));

async function statementsOutside(): Promise<Record<string, number>> {
  const { options } = engineNamed();
  const { data, host } = Instance.acquire(options);
  const [port = 0] = (await reservePorts(1)).ports;
  const flags = ["-D", data.path, "-h", "127.0.0.1", "-p", `${port}`, "-k", host.folder, "-F"];
  const pid = host.start([options.installation.path, ...flags], { env: { LD_PRELOAD: "" } });
  const connect = async (): Promise<pg.Client> => {
    const client = new pg.Client({ host: "127.0.0.1", port, user: "postgres" });
    return client.connect().then(
      () => client,
      () => sleep(100).then(connect),
    );
  };
  const client = await connect();
  const results: Record<string, number> = {};
  try {
    await client.query(TABLE);
    for (const [name, sql] of Object.entries(STATEMENTS)) {
      const repeat = async (count: number): Promise<void> => {
        for (let index = 0; index < count; index++) await client.query(sql, [index % 1_000]);
      };
      await repeat(STATEMENT_COUNT / 4);
      results[name] = (1_000 * (await cpuMsOf(() => repeat(STATEMENT_COUNT)))) / STATEMENT_COUNT;
    }
  } finally {
    await client.end();
    process.kill(pid, "SIGINT");
    await sleep(2_000);
  }
  return results;
}

async function compareEngines(
  name: string,
  prepare: (engine: string) => Promise<(seed: number) => Promise<unknown>>,
): Promise<void> {
  const runs = [await prepare("postgres"), await prepare("pglite")];
  const [firstMs, totalMs] = [
    [0, 0],
    [0, 0],
  ] as [number[], number[]];
  for (const [at, run] of runs.entries()) firstMs[at] = await cpuMsOf(() => run(0));
  for (let seed = 1; seed <= SEEDS; seed++)
    for (const [at, run] of runs.entries())
      totalMs[at] = (totalMs[at] ?? 0) + (await cpuMsOf(() => run(seed)));
  compare(`first ${name}`, firstMs[0] ?? 0, "on PGlite", firstMs[1] ?? 0);
  compare(name, (totalMs[0] ?? 0) / SEEDS, "on PGlite", (totalMs[1] ?? 0) / SEEDS);
}

function compare(name: string, value: number, baselineName: string, baseline: number): void {
  console.log(
    `${name}: ${value.toFixed(0)}, and ${baseline.toFixed(0)} ${baselineName} (${(value / baseline).toFixed(2)})`,
  );
}
