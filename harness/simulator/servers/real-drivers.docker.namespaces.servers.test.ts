// Each script runs in the simulator and on a real driver, and both must leave the same state.
import { rmSync } from "node:fs";
import { join } from "node:path";
import { Redis } from "ioredis";
import pg from "pg";
import { afterAll, expect, test } from "vitest";
import { postgresql, redis } from "../../api/servers.ts";
import { withCluster } from "../../api/with-cluster.ts";
import { defineSystem } from "../../system/define-system.ts";
import { writeProject } from "../nodejs/testing/run-programs.ts";

/** Holds advisory lock 1 with short keep-alive settings, lock 2 with the defaults, and a subscription. */
const HOLDER = `
import { createServer } from "node:net";
import { Redis } from "ioredis";
import pg from "pg";
const [db, cache] = JSON.parse(process.env.SERVERS);
for (const [lock, options] of [[1, "-c tcp_keepalives_idle=1 -c tcp_keepalives_interval=1 -c tcp_keepalives_count=2"], [2, ""]]) {
  const client = new pg.Client({ ...db, user: "postgres", options }).on("error", () => {});
  await client.connect();
  await client.query("select pg_advisory_lock($1)", [lock]);
}
await new Redis(cache).on("error", () => {}).subscribe("news");
createServer().listen(process.env.PORT);`;

const folder = writeProject({ "holder.mjs": HOLDER });
afterAll(() => rmSync(folder, { recursive: true }));

const SLOW = { timeout: 400_000 };
/** These runs must first build an image with the server. */
const NIGHTLY = { ...SLOW, tags: ["nightly"] };
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
const redisWith = (...lines) =>
  redis.role({
    count: 1,
    failover: "no",
    gracePeriod: 60,
    files: { "redis.conf": lines.join("\n") },
  });

async function expectOnBoth(driver, roles, script, expected) {
  const system = defineSystem({ name: "app", roles });
  const found = {};
  for (const on of ["sim", driver])
    await withCluster({ system, on, seed: 1, out: join(folder, "results") }, async (cluster) => {
      found[on] = await script(cluster);
    });
  expect(found).toEqual({ sim: expected, [driver]: expected });
}

async function callRedis({ host, port }, command, password = undefined) {
  const client = new Redis({ host, port, password });
  return client.call(...command.split(" ")).finally(() => client.disconnect());
}

async function connectPostgres({ host, port }, options = {}) {
  const client = new pg.Client({ host, port, user: "postgres", database: "postgres", ...options });
  await client.on("error", () => {}).connect();
  return client;
}

const STOPS = { terminate: ["snapshots", "unsynced", "synced"], kill: ["unsynced", "synced"] };

test("Redis keeps the same writes as on local", SLOW, () => compareRedis("local", STOPS));
test("Redis keeps the same writes as on docker", NIGHTLY, () =>
  compareRedis("docker", { ...STOPS, "power-loss": ["synced"] }),
);

/** @param expected for each fault, the roles that keep the last write before it. */
async function compareRedis(driver, expected) {
  const common = ["requirepass secret", "appenddirname log", "appendfilename a", "dbfilename b"];
  const roles = {
    snapshots: redisWith(...common),
    unsynced: redisWith(...common, "appendonly yes", "appendfsync no"),
    synced: redisWith(...common, "appendonly yes", "appendfsync always"),
  };
  const script = async ({ heal, inject, nodes }) => {
    const onAll = (command) => Promise.all(nodes.map((it) => callRedis(it, command, "secret")));
    const survivors = {};
    for (const fault of Object.keys(expected)) {
      await onAll("BGREWRITEAOF");
      while ((await onAll("INFO")).join().includes("aof_rewrite_in_progress:1")) await sleep(50);
      await onAll(`SET ${fault} written`);
      await inject(fault, { nodes: nodes.map(({ name }) => name) });
      await heal();
      const values = await onAll(`GET ${fault}`);
      survivors[fault] = Object.keys(roles).filter((_, at) => values[at] !== null);
    }
    return survivors;
  };
  await expectOnBoth(driver, roles, script, expected);
}

test("PostgreSQL keeps the same rows as on local", SLOW, () => comparePostgres("local"));
test("PostgreSQL keeps the same rows as on docker", NIGHTLY, () => comparePostgres("docker"));

async function comparePostgres(driver) {
  const files = {
    "postgresql.conf": "tcp_keepalives_idle = 77",
    "pg_hba.conf": "host all postgres all trust\nhost all all all scram-sha-256\n",
  };
  const script = async ({ heal, inject, nodes: [node] }) => {
    let client = await connectPostgres(node);
    await client.query(`create table logged (id text); create unlogged table unlogged (id text);
      create role app login superuser password 'secret'`);
    const logIn = (password) => connectPostgres(node, { user: "app", password });
    const found = {
      wrongPassword: await logIn("guess").then(
        () => "accepted",
        ({ code }) => code,
      ),
      ...(await client.query("show tcp_keepalives_idle")).rows[0],
    };
    for (const fault of ["terminate", "kill"]) {
      await client.query("truncate logged, unlogged; insert into unlogged values ('unlogged')");
      await client.query("insert into logged values ('committed')");
      await client.query("begin; insert into logged values ('uncommitted')");
      const error = new Promise((resolve) => client.once("error", resolve));
      await inject(fault, { nodes: [node.name] });
      await heal();
      if (fault === "terminate") found.shutdownError = (await error).code;
      client = await logIn("secret");
      found[fault] = (await client.query("table logged union all table unlogged")).rows.map(
        ({ id }) => id,
      );
    }
    await client.end();
    return found;
  };
  await expectOnBoth(driver, { db: postgresql.role({ files, gracePeriod: 60 }) }, script, {
    wrongPassword: "28P01",
    tcp_keepalives_idle: "77",
    shutdownError: "57P01",
    terminate: ["committed", "unlogged"],
    kill: ["committed"],
  });
}

test("keep-alive probes end the same sessions of an unreachable client", SLOW, async () => {
  const holder = {
    command: ["node", join(folder, "holder.mjs")],
    port: 3_000,
    dependsOn: ["db", "cache"],
    readyTimeout: 60,
    env: ({ port, roles: { cache, db } }) => ({
      PORT: `${port}`,
      SERVERS: JSON.stringify([db[0], cache[0]], ["host", "port"]),
    }),
  };
  const script = async ({ nodes: [db, cache], partition }) => {
    const client = await connectPostgres(db);
    const held = async () => {
      const { rows } = await client.query(
        "select objid from pg_locks where locktype = 'advisory' order by 1",
      );
      return [...rows.map(({ objid }) => objid), ...(await callRedis(cache, "PUBSUB CHANNELS"))];
    };
    const before = await held();
    // Until the last replies are acknowledged, the kernel would retransmit them instead of probing.
    await sleep(500);
    await partition(["holder"]);
    for (let tries = 0; tries < 120 && (await held()).length > 1; tries++) await sleep(250);
    const after = await held();
    await client.end();
    return { before, after };
  };
  const roles = { db: postgresql.role(), cache: redisWith("tcp-keepalive 1"), holder };
  await expectOnBoth("local", roles, script, { before: [1, 2, "news"], after: [2] });
});
