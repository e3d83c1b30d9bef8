import { expect, test } from "vitest";
import { History } from "../../harness/core/history/history.ts";
import { indexChecker } from "./checker.ts";
import { TAGS } from "./operations.ts";
import { shardLoad } from "./shard-load.ts";

const BUDGET = { timeoutMs: 1_000, memoryMb: 64 };

/** Each operation has its own process. Lines are 10 ms apart. */
function historyOf(...operations) {
  const lines = operations.flatMap(({ f, key, type = "ok", value }, process) => [
    { process, type: "invoke", f, key, value: f === "write" ? value : null },
    { process, type, f, key, value, node: "n1" },
  ]);
  return new History(lines.map((line, index) => ({ ...line, index, time: index * 1e7 })));
}

const write = (tag, n, type = "ok") => ({ f: "write", key: 0, value: { tag, n }, type });
const read = (tag, n) => ({ f: "read", key: 0, value: { tag, n } });
const find = (tag, ...ns) => ({ f: "find", key: tag, value: ns.map((n) => [0, n]) });
const finals = (tag, n) =>
  TAGS.map((each) => ({ ...(each === tag ? find(tag, n) : find(each)), f: "final-find" }));
const check = (mayLag, ...operations) =>
  indexChecker({ mayLag }).check(historyOf(...operations), BUDGET);

test.each([
  ["a current result", [write("red", 1), find("red", 1), find("blue")], []],
  ["a missing row", [write("red", 1), find("red")], ["stale-index"]],
  ["an old tag", [write("red", 1), write("blue", 2), find("red", 1)], ["stale-index"]],
  ["an indeterminate write", [write("red", 1, "info"), find("red"), find("red", 1)], []],
  [
    "a write that was read",
    [write("red", 1, "info"), read("red", 1), find("red")],
    ["stale-index"],
  ],
  ["a failed write", [write("red", 1, "fail"), find("red", 1)], ["phantom-entry"]],
  ["a later write", [find("red", 1), write("red", 1)], ["phantom-entry"]],
  ["another tag", [write("blue", 1), find("red", 1)], ["phantom-entry"]],
])("%s", async (_, operations, anomalies) => {
  const { findings = [] } = await check(false, ...operations);
  expect(findings.map(({ anomaly }) => anomaly)).toEqual(anomalies);
});

test("an index that may lag is measured, and must catch up", async () => {
  const lagging = [write("red", 1), find("blue"), find("red")];
  expect(await check(true, ...lagging, ...finals("red", 1))).toMatchObject({
    valid: true,
    details: { staleFinds: 1, maxLagMs: 30, models: { linearizable: false, convergence: true } },
  });
  expect((await check(true, ...lagging)).valid).toBe("unknown");
  const { findings } = await check(true, ...lagging, ...finals());
  expect(findings).toMatchObject([{ anomaly: "index-diverged", key: 0 }]);
});

test("the busiest shard comes first, with its hottest key", async () => {
  const reads = [9, 1, 2, 2].map((key) => ({
    f: "read",
    key,
    value: { shard: key < 5 ? "low" : "high" },
  }));
  const { details } = await shardLoad.check(historyOf(...reads, find("red")), BUDGET);
  expect(details).toMatchObject({
    requests: 4,
    shards: [
      { shard: "low", requests: 3, hottestKey: "2", hottestKeyRequests: 2 },
      { shard: "high", requests: 1 },
    ],
  });
});
