import { expect, test } from "vitest";
import { unsyncedText } from "./unsynced-nodes.ts";

const op = (f, node, type = "ok") => ({ invoke: { f, node }, completion: { type } });
const syncs = (nodes, running) => ({ call: "fsync", nodes, calls: { running } });
const textOf = (operations, ioSites, { driver = "sim", roles = undefined } = {}) =>
  unsyncedText({ history: { operations }, plan: { roles }, verdict: { driver, ioSites } });

test("names the nodes that acknowledged writes and never synced", () => {
  const operations = [
    op("write", "n1"),
    op("add", "n2"),
    op("read", "n3"),
    op("write", "n4", "info"),
  ];
  expect(textOf(operations, [syncs(["n2"], 5), { call: "write", nodes: ["n1"] }])).toBe(
    "n1 acknowledged writes, but never synced anything. A power loss can take those writes.",
  );
  expect(textOf(operations, [syncs(["n1"], 0)], { driver: "docker" })).toMatch(
    /^n1, n2 .* never synced anything while serving\..* unless .* O_SYNC/,
  );
});

test("says nothing without I/O sites, or about a role in front of one that syncs", () => {
  expect(textOf([op("write", "n1")], undefined)).toBeNull();
  const roles = { api: ["api1"], db: ["db1"] };
  expect(
    textOf([op("write", "api1")], [syncs(["db1"], 5), { call: "write", nodes: ["api1"] }], {
      roles,
    }),
  ).toBeNull();
});

test("says nothing about a simulated node that keeps no files", () => {
  expect(textOf([op("write", "n1")], [])).toBeNull();
});
