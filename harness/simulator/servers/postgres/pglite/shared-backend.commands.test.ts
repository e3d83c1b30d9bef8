import { once } from "node:events";
import { createServer } from "node:net";
import pg from "pg";
import { expect, onTestFinished, test } from "vitest";
import { message } from "../wire.ts";
import { Backend } from "./backend.ts";
import { SharedBackend } from "./shared-backend.ts";

/** Serves a backend on a real loopback port, so that these tests do not depend on the simulated network. */
async function serve(seed = 1) {
  const backend = await Backend.acquire(seed, () => Date.UTC(2030, 0, 1));
  const [timers, refused, clients] = [new Set(), [], []];
  const host = {
    after: (_, run) => timers.add(run) && (() => timers.delete(run)),
    onEvicted: () => {},
    refuse: (what) => refused.push(what),
  };
  let shared = new SharedBackend(backend, host);
  const server = createServer((socket) => {
    const own = shared;
    const session = own.open({ send: (bytes) => socket.write(bytes), close: () => socket.end() });
    socket.on("data", (bytes) => own.receive(session, bytes));
    socket.on("error", () => {}).on("close", () => own.close(session));
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  let isStopped = false;
  const stop = () => {
    if (isStopped) return;
    isStopped = true;
    shared.onExit();
    for (const client of clients) client.connection.stream.destroy();
    server.close();
    backend.release();
  };
  onTestFinished(stop);
  const connect = async (options = {}) => {
    const { port } = server.address();
    const client = new pg.Client({ host: "127.0.0.1", port, user: "any", ...options });
    clients.push(client.on("error", () => {}));
    await client.connect();
    return Object.assign(client, { rows: async (...query) => (await client.query(...query)).rows });
  };
  const restart = () => {
    shared.onExit();
    shared = new SharedBackend(backend, host);
  };
  const [a, b] = [await connect(), await connect()];
  await a.query("create table t (v int primary key)");
  return { a, b, connect, restart, stop, timers, refused };
}

test("a transaction is invisible to other connections, which wait for its end", async () => {
  const { a, b, timers } = await serve();
  await a.query("begin");
  await a.query("insert into t values ($1)", [1]);
  const read = b.rows("select v from t");
  await expect.poll(() => timers.size).toBe(1);
  await expect(a.query("insert into t values ($1)", [1])).rejects.toMatchObject({ code: "23505" });
  await a.query("rollback");
  expect(await read).toEqual([]);
  expect(timers.size).toBe(0);
});

test("a lost connection and a crash roll back, and committed data stays", async () => {
  const { a, b, connect, restart } = await serve();
  await a.query("insert into t values (1)");
  await a.query("begin; insert into t values (2)");
  a.connection.stream.destroy();
  // An implicit transaction: Parse, Bind, Execute and Flush, but no Sync.
  b.connection.removeAllListeners("commandComplete");
  const parse = message("P", "", "insert into t values (3)", Buffer.alloc(2));
  const bind = message("B", "", "", Buffer.alloc(6));
  b.connection.removeAllListeners("parseComplete");
  b.connection.stream.write(Buffer.concat([parse, bind, message("E", "", 0), message("H")]));
  await once(b.connection, "commandComplete");
  b.connection.stream.destroy();
  await (await connect()).query("begin; insert into t values (4)");
  restart();
  expect(await (await connect()).rows("select v from t")).toEqual([{ v: 1 }]);
});

test("a transaction that keeps others waiting is terminated", async () => {
  const { a, b, timers } = await serve();
  await a.query("begin; insert into t values (1)");
  const [read, error] = [b.rows("select v from t"), once(a, "error")];
  await expect.poll(() => timers.size).toBe(1);
  for (const run of timers) run();
  expect([await read, (await error)[0].code]).toEqual([[], "25P03"]);
});

test("prepared statements, settings and notifications belong to their connection", async () => {
  const { a, b, connect } = await serve();
  for (const _ of [1, 2]) {
    expect(await a.rows({ name: "s", text: "select 1 as v" })).toEqual([{ v: 1 }]);
    expect(await b.rows({ name: "s", text: "select 2 as v" })).toEqual([{ v: 2 }]);
  }
  const c = await connect({ options: "-c search_path=other" });
  await a.query("set search_path = own; set app.tenant = 'x'");
  const show = "select current_setting('search_path') || current_setting('app.tenant') as v";
  const settings = [await b.rows(show), await c.rows(show), await a.rows(show)];
  expect(settings.map(([{ v }]) => v)).toEqual(["public", "other", "ownx"]);
  const received = [];
  for (const client of [a, b, c]) client.on("notification", () => received.push(client));
  await a.query("listen jobs");
  await b.query("listen jobs; unlisten *");
  await c.query("select pg_notify('jobs', 'x')");
  for (const client of [a, b]) await client.query("select 1");
  expect(received.map((client) => client === a)).toEqual([true]);
});

test("refuses what connections would wrongly share", async () => {
  const { a, refused } = await serve();
  await a.query("select pg_advisory_xact_lock(1), 'pg_advisory_lock(1)'");
  await a.query("select pg_try_advisory_lock(1)");
  expect(refused).toEqual(["a session-level advisory lock"]);
});

test("each run starts empty, with time and randomness from the seed", async () => {
  const run = async (seed) => {
    const { a, stop } = await serve(seed);
    await a.query("insert into t select generate_series(1, 2000); checkpoint");
    await a.query("create function f() returns int language plpgsql as 'begin return 1; end'");
    const [row] = await a.rows(
      "select now(), random(), gen_random_uuid() as id, txid_current(), f(), count(*) from t",
    );
    stop();
    return row;
  };
  const [first, other, again] = [await run(1), await run(2), await run(1)];
  expect(again).toEqual(first);
  expect(first).toMatchObject({ now: new Date("2030-01-01"), count: "2000" });
  expect([other.random === first.random, other.id === first.id]).toEqual([false, false]);
});
