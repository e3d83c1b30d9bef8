import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import pg from "pg";
import { expect, onTestFinished, test, vi } from "vitest";
import { DEFAULT_START_MS } from "../../../../core/plans/start-time.ts";
import { engineNamed, runWithPostgres } from "../testing/run-with-postgres.ts";

const TABLE = `await a.query("create table t (id int primary key, n int); insert into t values (1, 0), (2, 0)");`;
/** Prints a promise's value and its duration in tenths of a virtual second. */
const TIMED = `const timed = async (promise, start = Date.now()) => print(await promise, Math.floor((Date.now() - start) / 100));`;

const printedBy = async (program, scenario?) => (await runWithPostgres(program, scenario)).printed;

test.each([
  ["read committed", [null, 1]],
  ["repeatable read", ["40001", 1]],
])("two transactions read and then write under %s", async (level, expected) => {
  const printed = await printedBy(`${TABLE}
    for (const it of [a, b]) await it.query("begin isolation level ${level}; select n from t");
    await a.query("update t set n = 1 where id = 1");
    const second = one(b, "update t set n = 1 where id = 1");
    await sleep(100);
    await a.query("commit");
    print(await second, await one(c, "select n from t where id = 1"));`);
  expect(printed).toEqual(expected);
});

test("the server finds a deadlock after a virtual second", async () => {
  const printed = await printedBy(`${TABLE} ${TIMED}
    await a.query("begin; update t set n = 1 where id = 1");
    await b.query("begin; update t set n = 1 where id = 2");
    const first = timed(one(a, "update t set n = 1 where id = 2"));
    await sleep(200);
    const second = one(b, "update t set n = 2 where id = 1 returning n");
    await first;
    print(await second);`);
  expect(printed).toEqual(["40P01", 10, 2]);
});

test("each kind of timeout fires in virtual time", async () => {
  const printed = await printedBy(`${TABLE} ${TIMED}
    await timed(one(a, "select 'slept', pg_sleep(3600)"));
    await timed(one(a, "set statement_timeout = '2min'").then(() => one(a, "select pg_sleep(3600)")));
    await a.query("begin; lock t");
    await timed(one(b, "set lock_timeout = '30s'; select * from t"));
    const ended = (client) => new Promise((resolve) => client.once("error", ({ code }) => resolve(code)));
    await a.query("set idle_in_transaction_session_timeout = '5s'");
    await timed(sleep(50).then(() => ended(a)), Date.now() - 50);
    await c.query("set idle_session_timeout = '1h'");
    await timed(ended(c), Date.now() - 50);`);
  expect(printed).toEqual([
    "slept",
    36_000,
    "57014",
    1_200,
    "55P03",
    300,
    "25P03",
    50,
    "57P05",
    36_000,
  ]);
});

test("idle virtual time causes no events", async () => {
  const after = (days) =>
    runWithPostgres(
      `${TABLE} await sleep(${days} * 864e5); print(await one(a, "select extract(day from now())"));`,
    );
  const [short, long] = [await after(5), await after(20)];
  expect([short.printed, long.printed]).toEqual([["6"], ["21"]]);
  // What remains are TCP keep-alive probes at most.
  expect(long.eventCount - short.eventCount).toBeLessThan(100);
});

test("SKIP LOCKED, advisory locks, LISTEN, cancellation, extensions and databases work", async () => {
  const printed = await printedBy(`${TABLE}
    const next = "begin; select id from t order by id limit 1 for update skip locked";
    print(await one(a, next), await one(b, next));
    await a.query("commit; select pg_advisory_lock(7)");
    print(await one(c, "select pg_try_advisory_lock(7)"));
    await c.query("listen jobs");
    const notified = new Promise((resolve) => c.once("notification", resolve));
    await b.query("notify jobs, 'hello'; commit");
    print((await notified).payload, (await notified).processId === b.processID);
    const waiting = one(b, "select pg_advisory_lock(7)");
    await sleep(10);
    new pg.Client({ host: "db1" }).cancel(b, b._getActiveQuery());
    print(await waiting);
    await a.query("create extension pgcrypto");
    print(await one(a, "select length(gen_random_bytes(4))"));
    await a.query("create database other");
    const other = await open({ database: "other" });
    print(await one(other, "select * from t"));
    print(await one(a, "drop database other with (force)"), await one(a, "checkpoint"));`);
  expect(printed).toEqual([1, 2, false, "hello", true, "57014", 4, "42P01", null, null]);
});

test("COPY and results can be larger than a socket's buffer", async () => {
  const printed = await printedBy(`${TABLE}
    const rows = Array.from({ length: 100_000 }, (_, at) => at + 3 + "\\t1\\n").join("");
    const copy = new pg.Query("copy t from stdin");
    copy.handleCopyInResponse = (connection) => {
      connection.sendCopyFromChunk(Buffer.from(rows));
      connection.endCopyFrom();
    };
    await new Promise((resolve) => a.query(copy).on("end", resolve));
    print((await b.query("select * from t")).rowCount);`);
  expect(printed).toEqual([100_002]);
});

test("two single statements race, because a commit takes time", async () => {
  const printed = await printedBy(`await a.query("create table seats (id int)");
    const take = "insert into seats select 1 where not exists (select from seats)";
    await Promise.all([a.query(take), b.query(take)]);
    print(await one(c, "select count(*)::int from seats"));`);
  expect(printed).toEqual([2]);
});

test("the seed chooses which of two released waiters runs first", async () => {
  const program = `await a.query("create sequence s; select pg_advisory_lock(1)");
    const waiters = [b, c].map((it) => one(it, "select nextval('s')::int from pg_advisory_lock_shared(1)"));
    await sleep(100);
    await a.end();
    print(await waiters[0]);`;
  const firsts = new Set();
  for (let seed = 1; firsts.size < 2 && seed <= 20; seed++)
    firsts.add((await printedBy(program, { seed }))[0]);
  expect(firsts).toEqual(new Set([1, 2]));
});

test("a kill keeps commits and rolls back open transactions", async () => {
  const program = `${TABLE}
    await a.query("begin; update t set n = 5");
    await b.query("set synchronous_commit = off; insert into t values (3, 1)");
    await sleep(3000);
    print(await one(await open(), "select array_agg(n order by id) from t"));`;
  const drive = async ({ processes }, wait) => {
    await wait(2_000);
    await processes.kill("db1");
    await processes.restart("db1");
  };
  expect(await printedBy(program, { drive })).toEqual([[0, 0, 1]]);
});

test.each([
  ["terminate", ["57P01", 1, 2]],
  ["kill", [null, 0, 1]],
])("%s leaves this error, unlogged rows and asynchronous commits: %j", async (fault, expected) => {
  const program = `await a.query("create unlogged table u as select 1; create table t (id int)");
    await sleep(1950 - Date.now() % 60_000);
    // The first commit wakes the WAL writer, which then pauses.
    for (const id of [1, 2]) await a.query("set synchronous_commit = off; insert into t select " + id);
    print((await new Promise((resolve) => a.once("error", resolve))).code);
    for (const table of ["u", "t"]) print(await one(await open(), "select count(*)::int from " + table));`;
  const drive = async ({ processes }, wait) => {
    await wait(2_000 - (Date.now() % 60_000));
    await processes[fault]("db1");
    await processes.restart("db1");
  };
  expect((await runWithPostgres(program, { drive })).printed).toEqual(expected);
});

const KEEP_ALIVE = [
  "tcp_keepalives_idle=10",
  "tcp_keepalives_interval=5",
  "tcp_keepalives_count=2",
];
const FLAGS = KEEP_ALIVE.flatMap((it) => ["-c", it]);
const statements = (verb) => KEEP_ALIVE.map((it) => `${verb} ${it};`).join("");

test.each([
  ["Linux's defaults", 7_875, {}],
  [
    "postgresql.conf",
    20,
    { role: { files: () => ({ "postgresql.conf": KEEP_ALIVE.join("\n") }) } },
  ],
  ["the command", 20, { role: { command: () => ["postgres", ...FLAGS] } }],
  ["the connection's options", 20, { options: FLAGS.join(" ") }],
  ["ALTER ROLE", 20, { before: statements("alter role postgres set") }],
  ["SET", 20, { sql: statements("set") }],
  ["a user timeout for probes", 40, { sql: `${statements("set")} set tcp_user_timeout = '40s'` }],
  ["a user timeout for a reply", 32, { sql: "set tcp_user_timeout = '30s'; select pg_sleep(2)" }],
])("with %s, an unreachable client keeps its lock for %d s", async (_, seconds, given) => {
  const { before = "", options = "", role, sql = "" } = given;
  // The waiter's own connection must outlast the partition, to report when it got the lock.
  const program = `await a.query("set tcp_keepalives_idle = 30000; set tcp_user_timeout = '1d'; ${before}");
    const holder = await open({ options: "${options}" });
    await holder.query("select pg_advisory_lock(1)");
    one(holder, "${sql}");
    print(await one(a, "select extract(epoch from clock_timestamp() - now())::float from pg_advisory_lock(1)"));`;
  const drive = async ({ network }, wait) => {
    await wait(1_000);
    await network.partition(
      new Map([
        ["db1", new Set(["app1"])],
        ["app1", new Set(["db1"])],
      ]),
    );
    await wait(9_000_000);
    await network.heal();
  };
  const [waited] = await printedBy(program, { drive, role });
  // The kernel's timers are late by a few percent.
  expect(waited / seconds).toBeCloseTo(1, 1);
});

test("the server sees the simulated addresses", async () => {
  const sql = "select concat_ws(' ', inet_client_addr(), inet_server_addr(), inet_server_port())";
  expect(await printedBy(`print(await one(a, "${sql}"));`)).toEqual(["10.0.0.2 10.0.0.1 5432"]);
});

test("a seed repeats its ids, times and random values, and leaves nothing behind", async () => {
  const program = `${TABLE}
    await a.query('create role someone; create extension "uuid-ossp"');
    print(await one(b, "select row(pg_backend_pid(), txid_current(), 't'::regclass::oid, now())::text"));
    for (const it of ["random()", "gen_random_uuid()", "uuid_generate_v4()"]) print(await one(b, "select " + it));`;
  const [first, other, again] = [
    await runWithPostgres(program),
    await runWithPostgres(program, { seed: 2 }),
    await runWithPostgres(program),
  ];
  expect(first.printed).toHaveLength(4);
  expect(again).toEqual(first);
  expect(other.printed.filter((it) => first.printed.includes(it))).toEqual([]);
});

test("every run starts from what a program outside the simulator wrote, which repeats too", async () => {
  const { engine, options } = engineNamed();
  const setUp = async () => {
    const initialData = mkdtempSync(join(tmpdir(), "faultline-initial-"));
    onTestFinished(() => rmSync(initialData, { recursive: true }));
    const server = await (await engine.load()).serveForSetup(
      options,
      initialData,
      DEFAULT_START_MS,
    );
    const client = new pg.Client({ host: "127.0.0.1", port: server.port, user: "postgres" });
    await client.connect();
    await client.query("select pg_sleep(0.01)");
    await client.query("create table t as select now() || ' ' || gen_random_uuid() as made");
    await client.end();
    await server.close();
    return { initialData };
  };
  const program = `print(await one(a, "delete from t returning made"));`;
  const scenario = await setUp();
  const first = await printedBy(program, scenario);
  expect(first).toEqual([expect.stringMatching(/^2025-12-31/)]);
  expect(await printedBy(program, scenario)).toEqual(first);
  expect(await printedBy(program, await setUp())).toEqual(first);
});

test("the postmaster reloads settings, limits connections and restarts after a backend's crash", async () => {
  const printed = await printedBy(`${TABLE}
    await a.query("alter system set work_mem = '7MB'");
    await a.query("select pg_reload_conf()");
    await sleep(10);
    print(await one(b, "show work_mem"));
    await a.query("create role guest login connection limit 0");
    print(await new pg.Client({ host: "db1", user: "guest", database: "postgres" }).connect().catch(({ code }) => code));
    print(await one(a, "copy (select 1) to program 'kill -9 $PPID'") ?? "closed");
    await sleep(1000);
    print(await one(await open(), "select count(*)::int from t"));`);
  expect(printed).toEqual(["7MB", "53300", "closed", 2]);
});

test("the watchdog stops a statement that never ends, and the next run has a new server", async () => {
  vi.stubEnv("FAULTLINE_WATCHDOG_SECONDS", "2");
  const endless = runWithPostgres(`await a.query("do $$ begin loop end loop; end $$");`);
  await expect(endless.finally(() => vi.unstubAllEnvs())).rejects.toThrow(/busy loop/);
  expect(await printedBy(`print(await one(a, "select 1"));`)).toEqual([1]);
});
