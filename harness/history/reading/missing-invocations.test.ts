import { expect, test } from "vitest";
import { linearizable } from "../../checkers/linearizability/linearizable.ts";
import { listAppend } from "../../checkers/transactions/list-append.ts";
import { rwRegister } from "../../checkers/transactions/rw-register.ts";
import { historyIn } from "./read-history.ts";

const BUDGET = { timeoutMs: 10_000, memoryMb: 100 };
const judge = (checker, text) => checker.check(historyIn(text, "some.file"), BUDGET);
const registers = linearizable({ model: "cas-register", initial: null });

test("tutorial: completions without invocations are ordered conservatively", async () => {
  const written =
    "{:process 0 :type :ok :f :write :value 1}\n{:process 0 :type :ok :f :write :value 2}\n";
  const read = (process, value) => `{:process ${process} :type :ok :f :read :value ${value}}\n`;
  const history = historyIn(`${written}${read(1, 1)}${read(1, 2)}`, "some.file");
  expect(history.operations).toHaveLength(4);
  expect(history.facts.setAside).toMatchObject([
    { what: "completion without an invocation", count: 4 },
  ]);
  expect((await judge(registers, `${written}${read(1, 1)}`)).valid).toBe("unknown");
  expect((await judge(registers, `${written}${read(0, 1)}`)).valid).toBe(false);
});

test("transactions without invocations are checked without real time", async () => {
  const appended =
    "{:type :ok :process 0 :value [[:append 1 1]]}\n{:type :ok :process 0 :value [[:append 1 2]]}\n";
  const stale = "{:type :ok :process 1 :value [[:r 1 [1]]]}\n";
  expect(await judge(listAppend(), `${appended}${stale}`)).toMatchObject({
    valid: true,
    reason: expect.stringContaining("strong-session-serializable"),
  });
  const strict = listAppend({ consistencyModels: ["strict-serializable"] });
  expect((await judge(strict, `${appended}${stale}`)).valid).toBe("unknown");
  expect((await judge(listAppend(), `${appended}${stale.replace("1 :v", "0 :v")}`)).valid).toBe(
    false,
  );
});

test("sessions have no order between them", async () => {
  const late = "w(1,1,0,0)\nw(1,2,0,1)\nr(9,0,1,2)\nr(9,0,1,3)\nr(1,0,1,4)\n";
  expect((await judge(rwRegister(), late)).valid).toBe(true);
});

test("after the first line of a process, only an info completion may lack its invocation", () => {
  const begun = "{:process 0 :type :invoke :f :read :value nil}\n";
  const end = (type) => `{:process 3 :type ${type} :f :write :value 7}\n`;
  expect(historyIn(`${begun}${end(":info")}`, "some.file").operations).toMatchObject([
    { invoke: { process: 3, value: 7 }, completion: { type: "info" } },
    { invoke: { process: 0 } },
  ]);
  expect(() => historyIn(`${begun}${end(":ok")}${end(":ok")}`, "some.file").operations).toThrow(
    "some.file:3: ",
  );
});
