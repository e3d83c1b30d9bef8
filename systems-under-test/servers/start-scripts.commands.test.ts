import { chmodSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { expect, test } from "vitest";
import { temporaryOut } from "../../harness/api/testing/run-ledger.ts";
import { START_SCRIPT as ETCD } from "./etcd/start.ts";
import { START_SCRIPT as KAFKA } from "./kafka/start.ts";
import { filesOf } from "./patroni/files.ts";
import { START_SCRIPT as POSTGRES } from "./postgresql/start.ts";

/** Runs the file `start` in a folder whose programs replace the server's, and returns the output. */
async function start(files, variables = {}) {
  const folder = temporaryOut();
  chmodSync(folder, 0o755);
  for (const [name, text] of Object.entries(files))
    writeFileSync(join(folder, name), text, { mode: 0o755 });
  const env = { ...variables, PATH: `${folder}:${process.env.PATH}` };
  return (await execa("sh", [join(folder, "start")], { env })).stdout;
}

const program = (body) => `#!/bin/sh\n${body}\n`;
const refusing = (word) => program(`case "$*" in *${word}*) exit 1; esac; echo "$@"`);

test.each([
  ["syncfs", "client_connection_check_interval"],
  ["client_connection_check_interval", "syncfs"],
])("a PostgreSQL that refuses %s starts with %s", async (refused, accepted) => {
  expect(await start({ start: POSTGRES, whole: "", postgres: refusing(refused) })).toContain(
    accepted,
  );
});

test.each([
  ["syncfs", "fsync"],
  ["nothing", "syncfs"],
])("with a PostgreSQL that refuses %s, Patroni uses %s", async (refused, method) => {
  const files = filesOf({ name: "n1", nodes: [], ports: {}, settings: {} });
  const programs = { etcd: program(""), patroni: program('cat "$1"'), postgres: refusing(refused) };
  const { postgresql } = JSON.parse(await start({ ...files, ...programs }));
  expect(postgresql.parameters.recovery_init_sync_method).toBe(method);
});

test.each([
  ["a refused join is retried", { removed: "" }, "exit 1", 42],
  ["a failure after a join is final", { removed: "" }, "mkdir -p data/member/wal; exit 1", 1],
  ["a panic during a join is final", { removed: "" }, "exit 2", 2],
  ["a failure of a founding member is final", {}, "exit 1", 1],
])("etcd: %s", async (_, state, firstStart, exitCode) => {
  const etcd = program(`[ -e tried ] && exit 42; touch tried; ${firstStart}`);
  const files = { ...state, start: ETCD, etcd, node: program("echo peer,") };
  await expect(start(files, { ETCD_DATA_DIR: "data" })).rejects.toMatchObject({ exitCode });
});

test("Kafka's variables can name properties with underscores and hyphens", async () => {
  const files = { start: KAFKA, java: program("cat server.properties") };
  expect(await start(files, { KAFKA_A_B__C___D: "e_f" })).toContain("a.b_c-d=e_f");
});
