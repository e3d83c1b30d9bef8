import { expect, test } from "vitest";
import { defineSystem } from "../../../system/define-system.ts";
import { traitsOf } from "../../../system/node-traits.ts";
import { ClientCalls } from "./client-calls.ts";

class Client {
  async write() {}
  async cas() {}
  async rows() {}
  async delte() {}
}
const { server } = traitsOf(defineSystem({ name: "store", command: ["./store"], client: Client }));
const FAILURE = { type: "error", code: 11, text: "not now" };

async function callsWith(...exchanges) {
  const calls = new ClientCalls(server);
  for (const [request, reply] of exchanges)
    await calls.watch({ call: async () => reply }).call("n1", request, 1);
  await new Promise((resolve) => setImmediate(resolve));
  return calls;
}

test("rows does not work if only its tables were dropped", async () => {
  const rows = (type) => ({ type: "rows", arguments: [[{ type, table: "a" }]] });
  const setup = [
    [rows("drop"), { type: "rows_ok" }],
    [rows("create"), FAILURE],
  ];
  const stateOf = (calls, name) => calls.findings([]).find((it) => it.name === name)?.state;
  const broken = await callsWith(...setup);
  expect([stateOf(broken, "client"), stateOf(broken, "rows")]).toEqual([undefined, "missing"]);
  expect(stateOf(await callsWith(...setup, [rows("read"), { type: "rows_ok" }]), "client")).toBe(
    "ok",
  );
});

test("a method that its workload did not reach is not taken for a misspelling", async () => {
  const calls = await callsWith([{ type: "write" }, FAILURE]);
  expect(calls.coldMethods).toEqual(["write"]);
  expect(calls.findings(["write", "cas", "rows"]).slice(0, 2)).toMatchObject([
    { name: "never called", message: "delte" },
    { name: "not reached", message: "cas, rows" },
  ]);
});
