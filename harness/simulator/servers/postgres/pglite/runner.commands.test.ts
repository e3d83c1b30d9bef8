import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { postgresql } from "../../../../../systems-under-test/servers/postgresql/system.ts";
import { run } from "../../../../api/run.ts";
import { defineSystem } from "../../../../system/define-system.ts";
import { writeProject } from "../../../nodejs/testing/run-programs.ts";
import { runWithPostgres } from "../testing/run-with-postgres.ts";

/** Correct on a real server. On PGlite, the first connection is evicted, and its unhandled error ends the process. */
const PROGRAM = `
import { createServer } from "node:http";
import pg from "pg";
const [first, second] = [1, 2].map(() => new pg.Client({ host: "db1", user: "postgres" }));
await first.connect();
await second.connect();
createServer((_, response) => response.end()).listen(3000);
await first.query("begin");
await second.query("select 1");`;

/** Loses every write. */
class SetClient {
  add() {}
  read() {
    return [];
  }
}

test("an eviction makes the run inconclusive, whatever follows", { timeout: 120_000 }, async () => {
  const folder = writeProject({ "main.mjs": PROGRAM });
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const api = {
    command: ["node", join(folder, "main.mjs")],
    port: 3000,
    dependsOn: ["db"],
    client: SetClient,
  };
  const system = defineSystem({
    name: "app",
    roles: { db: postgresql.role({ engine: "pglite" }), api },
  });
  const { verdict } = await run({
    system,
    workload: "set",
    on: "sim",
    faults: "none",
    seed: 1,
    timeLimit: 2,
    rate: 10,
    out: join(folder, "results"),
  });
  expect(verdict.incidents.map(({ kind }) => kind).sort()).toEqual(["departure", "exited"]);
  expect(verdict).toMatchObject({
    valid: "unknown",
    reason: expect.stringContaining("PGlite terminated"),
  });
  expect(verdict.notTested.map(({ kind }) => kind)).toContain("simulator-limit");
});

test("unlogged rows survive a shutdown, but not a kill", { timeout: 120_000 }, async () => {
  const program = `await a.query("create unlogged table t as select 1");
    for (let client = a, stops = 0; stops < 2; stops++) {
      const { code } = await new Promise((resolve) => client.once("error", resolve));
      client = await open();
      print(code, await one(client, "select count(*)::int from t"));
    }`;
  const drive = async ({ processes }, wait) => {
    for (const fault of ["terminate", "kill"]) {
      await wait(1_000);
      await processes[fault]("db1");
      await processes.restart("db1");
    }
  };
  const { printed } = await runWithPostgres(program, { drive, engine: "pglite" });
  expect(printed).toEqual(["57P01", 1, null, 0]);
});

test("a refusal points to the real server", { timeout: 120_000 }, async () => {
  await expect(
    runWithPostgres(`await a.query("select pg_sleep(1)");`, { engine: "pglite" }),
  ).rejects.toMatchObject({
    message: expect.stringContaining("pg_sleep"),
    hint: expect.stringContaining("doctor --fix postgresql"),
  });
});
