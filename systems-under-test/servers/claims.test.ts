import { expect, test } from "vitest";
import { serverNotes } from "../../harness/run/server-notes.ts";
import { CATALOGUE } from "../registry.ts";

const SERVERS = CATALOGUE["servers that people run"];
const { cassandra, mariadb, nats, postgresql, rabbitmq } = Object.fromEntries(
  SERVERS.map((system) => [system.name, system]),
);

test.each(SERVERS)("$name links to the source of each claim", (system) => {
  for (const { settings, workload } of [{ settings: {} }, ...(system.configurations ?? [])])
    expect(system.claimOf(settings, workload).sources[0]).toMatch(/^https:\/\//);
});

test("a run starts with the version, the claim and its source", () => {
  const plan = { settings: {}, workload: "list-append", serverVersion: "11.8.2" };
  expect(serverNotes({ system: mariadb, plan })).toEqual([
    expect.stringMatching(/^mariadb 11\.8\.2 claims snapshot-isolation/),
    expect.stringContaining("Source: https://mariadb.com/"),
  ]);
});

test("the servers that have never run are experimental", () => {
  const names = SERVERS.filter((system) => system.experimental).map(({ name }) => name);
  expect(names.sort()).toEqual(["cockroachdb"]);
});

test("MariaDB claims snapshot isolation only if innodb_snapshot_isolation is on", () => {
  const modelOf = (value, version) =>
    mariadb.claimOf({ "innodb-snapshot-isolation": value }, "list-append", version).models[0];
  expect(modelOf("default", "10.11.19")).toBe("read-committed");
  expect(modelOf("default", undefined)).toBe("read-committed");
  expect(modelOf("default", "11.6.2")).toBe("snapshot-isolation");
  expect(modelOf("on", "10.11.19")).toBe("snapshot-isolation");
  expect(modelOf("off", "11.8.2")).toBe("read-committed");
});

test("settings that the installed version lacks are refused", () => {
  const on = { "innodb-snapshot-isolation": "on" };
  expect(() => mariadb.checkSettings(on, "10.11.6")).toThrow("MariaDB 10.11.6 has no variable");
  expect(() => mariadb.checkSettings(on, "10.6.18")).not.toThrow();
  const mirrored = { queues: "mirrored" };
  expect(() => rabbitmq.checkSettings(mirrored, "4.0.5")).toThrow("no mirrored queues");
  expect(() => rabbitmq.checkSettings(mirrored, "3.10.8")).not.toThrow();
});

test("no server claims more than its vendor documents", () => {
  expect(nats.claimOf({}).models).not.toContain("linearizable");
  expect(nats.claimOf({}).tolerates).not.toContain("power-loss");
  expect(postgresql.claimOf({}).models).not.toContain("strict-serializable");
  expect(cassandra.claimOf({}).tolerates).toEqual(expect.arrayContaining(["kill", "power-loss"]));
  for (const crash of ["kill", "disk-full"])
    expect(cassandra.claimOf({ "commitlog-sync": "periodic" }).tolerates).not.toContain(crash);
  expect(cassandra.claimOf({ operations: "quorum" }).tolerates).not.toContain("clock");
  expect(cassandra.claimOf({}, "counter").models).not.toContain("linearizable");
});
