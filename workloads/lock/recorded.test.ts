import { expect, test } from "vitest";
import { lockChecker } from "../../harness/checkers/lock/checker.ts";
import { BUDGET } from "../../harness/checkers/testing/histories.ts";
import { ednHistory, ednOp } from "../../harness/checkers/testing/recorded.ts";

const acquire = (process, result = "nil", type = "ok") =>
  ednOp(process, "acquire", "nil", { result, type });
const release = (process, type = "ok") => ednOp(process, "release", "nil", { type });
const inTurn = (first, second) => [acquire(0, first), release(0), acquire(1, second), release(1)];
const check = (operations) => lockChecker({ claimed: null }).check(ednHistory(operations), BUDGET);

test.each([
  "N",
  '"N"',
  "{:token N}",
  '{:client "c" :fence N}',
  "{:fencing-token N}",
  '{"fencingToken" N}',
  "{:revision 900719925474099300N}",
])("tokens of the form %s must increase", async (form) => {
  const tokens = (...numbers) => inTurn(...numbers.map((n) => form.replace("N", n)));
  expect((await check(tokens(4, 5))).valid).toBe(true);
  expect((await check(tokens(5, 4))).findings).toMatchObject([{ anomaly: "token-went-back" }]);
});

test.each([
  ["an indeterminate acquire", [acquire(0, "nil", "info"), acquire(1)]],
  ["an indeterminate release", [acquire(0), release(0, "info"), acquire(1)]],
  ["a release that never completed", [acquire(0), release(0).split("\n")[0], acquire(1)]],
  ["a holder that crashed", [acquire(0), ednOp(0, "write", "1", { type: "info" }), acquire(1)]],
  ["a release by another process", [acquire(0), release(5), acquire(1)]],
  ["a failed release of a lease", [acquire(0, "{:lease-ms 500}"), release(0, "fail"), acquire(1)]],
  [
    "Faultline's own clients, which give up after a failed release",
    [
      ednOp(0, "acquire", "nil", { more: ':node "n1"' }),
      ednOp(0, "write", "nil", { result: "{:count 1}" }),
      release(0, "fail"),
      ednOp(1, "acquire", "nil", { more: ':node "n1"' }),
    ],
  ],
  ["a lease that ended", [acquire(0, "{:lease-ms 2}"), acquire(1)]],
  ["a try-lock that returned false", [acquire(0, "true"), acquire(1, "false")]],
  ["Hazelcast's missing fence", inTurn("{:fence 5}", "{:fence 0}")],
  ["writes of any value", [acquire(0), ednOp(0, "write", "5"), release(0)]],
  ["a reentrant lock", [acquire(0, "3"), acquire(0, "3"), release(0), release(0), acquire(1, "4")]],
  ["two locks", [ednOp(0, "lock", "{:lock 1}"), ednOp(1, "lock", "{:lock 2}")]],
  ["one numbered lock", [ednOp(0, "lock", "7"), ednOp(0, "unlock", "7"), ednOp(1, "lock", "7")]],
])("valid: %s", async (_, operations) => {
  expect(await check(operations)).toMatchObject({ valid: true });
});

test.each([
  ["no release", "two-holders", [acquire(0), acquire(1)]],
  ["a release that failed", "two-holders", [acquire(0), release(0, "fail"), acquire(1)]],
  ["an earlier stray release", "two-holders", [release(5), acquire(0), acquire(1)]],
  ["an inner release", "two-holders", [acquire(0), acquire(0), release(0), acquire(1), release(0)]],
  ["a running lease", "overlapping-leases", [acquire(0, "{:ttl-ms 500}"), acquire(1)]],
])("invalid: a second holder after %s", async (_, anomaly, operations) => {
  expect(await check(operations)).toMatchObject({ valid: false, findings: [{ anomaly }] });
});

test.each([
  [/leaseMs/, [acquire(0, "{:ttl 5}"), acquire(1)]],
  [/field 'ticket'/, inTurn("{:ticket 9}", "{:ticket 4}")],
  [/different locks/, [ednOp(0, "acquire", '"a"'), ednOp(1, "acquire", '"b"')]],
  [/operation 'give-back'/, [acquire(0), ednOp(0, "give-back"), acquire(1)]],
])("unknown: %s", async (reason, operations) => {
  const result = await check(operations);
  expect(result.valid).toBe("unknown");
  expect(result.reason).toMatch(reason);
});

test("a finding names the lines of the file", async () => {
  const { reason } = await check([acquire(0), acquire(1), release(0), release(1)]);
  expect(reason).toMatch(/line 2,.*line 5;.*line 4$/);
});

test.each([
  ["{:token [1]}", "line 2: cannot read a fencing token from {:token:[1]}"],
  ['{:lease-ms "soon"}', 'line 2: the lease of an acquire is "soon"'],
])("%s is refused", async (result, error) => {
  await expect(check([acquire(0, result)])).rejects.toThrow(error);
});
