import { expect, test } from "vitest";
import { CallTimeout } from "../../harness/client/client.ts";
import { messages } from "./messages.ts";

const OPTIONS = { callTimeoutMs: 1_000 };

async function invoke(op, response) {
  const asked = [];
  const session = {
    id: "c1",
    close() {},
    async call(node, body) {
      asked.push([node, body]);
      if (response instanceof Error) throw response;
      return response;
    },
  };
  const client = messages.openClient(session, "n2", OPTIONS);
  return { completion: await client.invoke({ process: 0, key: 1, value: null, ...op }), asked };
}

test("tutorial: enqueues and dequeues go to the client's home node", async () => {
  const put = await invoke({ f: "enqueue", value: 7 }, { type: "enqueue_ok" });
  expect(put.asked).toEqual([["n2", { type: "enqueue", key: 1, value: 7 }]]);
  expect(put.completion).toEqual({ type: "ok", node: "n2" });
  const taken = await invoke({ f: "dequeue" }, { type: "dequeue_ok", value: 7 });
  expect(taken.asked).toEqual([["n2", { type: "dequeue", key: 1 }]]);
  expect(taken.completion).toEqual({ type: "ok", value: 7, node: "n2" });
});

test.each([
  ["an empty queue gives null", { type: "dequeue_ok", value: null }, "ok"],
  ["who waited in vain may have taken something", new CallTimeout("n2", "dequeue", 1), "info"],
  ["so may who got an answer without an element", { type: "dequeue_ok" }, "info"],
  ["a refusal took nothing", { type: "error", code: 11 }, "fail"],
])("%s", async (_, response, type) => {
  expect((await invoke({ f: "dequeue" }, response)).completion.type).toBe(type);
});
