import { expect, test } from "vitest";
import { broadcastSession } from "./broadcast-session.ts";
import { CallTimeout, NodeUnreachable } from "./client.ts";

const NODES = ["n1", "n2", "n3", "n4"];
const refusal = { type: "error", code: 11 };

/** The client's result when the nodes respond like this, in this order. */
async function ask(wanted, ...responses) {
  const ids = new Set();
  const session = {
    id: "c1",
    close() {},
    async call(node, _body, _timeoutMs, id, own) {
      ids.add(`${id} ${own}`);
      const response = responses[NODES.indexOf(node)];
      if (response instanceof Error) throw response;
      return response;
    },
  };
  const outcome = await broadcastSession(session, { nodes: NODES, wanted })
    .call("n1", { type: "read" }, 100)
    .catch((thrown) => thrown);
  expect([...ids]).toEqual(["1 true"]);
  return outcome;
}

test("tutorial: the response that enough nodes agree on is accepted, regardless of the others", async () => {
  const [right, wrong] = [5, 6].map((value) => ({ type: "read_ok", value }));
  expect(await ask(2, wrong, right, refusal, right)).toEqual(right);
  expect(await ask(1, refusal, refusal, refusal, right)).toEqual(right);
  expect(await ask(2, wrong, right, refusal, refusal)).toBeInstanceOf(CallTimeout);
});

test("a request counts as refused only if every node refused it", async () => {
  const down = new NodeUnreachable("n1", "down");
  const silent = new CallTimeout("n1", "read", 100);
  expect(await ask(1, down, refusal, refusal, refusal)).toEqual(refusal);
  expect(await ask(1, down, down, down, down)).toBe(down);
  expect(await ask(1, refusal, refusal, silent, refusal)).toBeInstanceOf(CallTimeout);
  expect(await ask(1, refusal, refusal, { type: "error", code: 13 }, refusal)).toBeInstanceOf(
    CallTimeout,
  );
});
