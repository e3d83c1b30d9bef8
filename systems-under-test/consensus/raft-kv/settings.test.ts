import { expect, test } from "vitest";
import { RAFT_SETTINGS } from "./settings.ts";
import { raftKv } from "./system.ts";

test("a heartbeat interval that is too long for the election timeout is rejected", () => {
  const attempt = () => RAFT_SETTINGS.read({ "heartbeat-ms": "200" });
  expect(attempt).toThrow("heartbeat-ms=200 is more than half of election-timeout-ms=300");
});

test("the voters are the initial members, or all nodes by default", () => {
  const nodes = ["n1", "n2", "n3", "n4", "n5"];
  expect(raftKv.votersOf?.(nodes, { "initial-members": "3" })).toEqual(["n1", "n2", "n3"]);
  expect(raftKv.votersOf?.(nodes, {})).toEqual(nodes);
});
