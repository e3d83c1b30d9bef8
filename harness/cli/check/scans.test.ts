import { expect, test } from "vitest";
import { checkInProcess } from "./testing/check-in-process.ts";

const put = (key, value, more) => ({ op: "put", key, value, ...more });
const remove = (key, more) => ({ op: "delete", key, ...more });
const create = (value, result) => ({ op: "create", key: "k/a", value, result });
const scan = (result, more) => ({ op: "range", key: "k/", result, ...more });

/** Unless they have times, the operations run one after the other, ten seconds apart. */
function check(records, ...flags) {
  const lines = records.map((it, at) => ({
    client: 0,
    start: at * 1e10,
    end: at * 1e10 + 5,
    ...it,
  }));
  return checkInProcess(["-", ...flags], lines.map((it) => `${JSON.stringify(it)}\n`).join(""));
}

const TWO = [put("k/a", 5), put("k/b", 6)];
const TORN = [...TWO, scan({ "k/b": 6 }, { client: 1, start: 1 })];
const DELETED = [scan({}), put("k/a", 5), remove("k/a")];
const LAGGING = [...DELETED, scan({ "k/a": 5 }, { client: 1, start: 2e10 + 6, end: 2e10 + 7 })];
const byTwo = (result) => [scan(result), scan(result, { client: 1 })];
const claims = (models) => ["--claims", models];

test.each([
  ["a scan has all keys", 0, [...TWO, put("x", 7), scan({ "k/a": 5, "k/b": 6 })]],
  ["a scan returns pairs", 0, [put("k/a", 5), scan([["k/a", 5]])]],
  [
    "a scan of strings",
    0,
    [put("k/a", ""), { op: "append", key: "k/a", value: "x" }, scan({ "k/a": "x" })],
  ],
  ["a scan has an unwritten key", 1, [put("k/a", 5), scan({ "k/a": 5, "k/z": 6 })]],
  ["a deleted key returns", 1, LAGGING],
  ["one of two creates succeeds", 0, [create(5, true), create(6, false)]],
  ["both creates succeed", 1, [create(5, true), create(6, true)]],
  ["a deleted key cannot be created", 1, [...DELETED, create(6, false)]],
  ["every scan failed", 2, [...TWO, scan(null, { status: "fail" })]],
  ["a scan need not be atomic", 0, TORN],
  ["a scan must be atomic", 1, TORN, ["--consistency-models", "strict-serializable"]],
  [
    "a replica lags",
    0,
    [...LAGGING, ...byTwo({})],
    claims("sequential,no-lost-writes,convergence"),
  ],
  ["a regular replica lags", 1, LAGGING, claims("regular")],
  ["a session misses its key", 1, [...DELETED, put("k/a", 6), scan({})], claims("causal")],
  ["a delete is lost", 1, [...DELETED, ...byTwo({ "k/a": 5 })], claims("no-lost-writes")],
  ["a reused key is lost", 1, [...DELETED, put("k/a", 6), ...byTwo({})], claims("no-lost-writes")],
  [
    "replicas differ",
    1,
    [...DELETED, scan({}), scan({ "k/a": 5 }, { client: 1 })],
    claims("convergence"),
  ],
  ["a scan has no prefix", 254, [...TWO, scan({}, { key: undefined })]],
  ["a scan has a limit", 254, [...TWO, scan({ "k/a": 5 }, { limit: 1 })]],
  ["a scan lists only keys", 254, [...TWO, scan(["k/a", "k/b"])]],
  ["a scan leaves its prefix", 254, [...TWO, scan({ x: 5 })]],
])("%s: exit code %i", async (_, code, records, flags = []) => {
  const { exitCode, stderr, stdout } = await check(records, ...flags);
  expect(exitCode, stdout + stderr).toBe(code);
  if (code === 254) expect(stderr).toContain("line 3");
});

test("an explanation names the missed key and the scan", async () => {
  const { stdout } = await check([...TWO, scan({ "k/a": 5 })]);
  expect(stdout).toMatch(/Key k\/b .*range \(line 3\)/);
});
