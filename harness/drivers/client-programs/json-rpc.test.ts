import { expect, test, vi } from "vitest";
import { LINE_LIMIT_CHARS } from "../../node/line-splitter.ts";
import { JsonRpc } from "./json-rpc.ts";

function withRequests(length) {
  const peer = { write: vi.fn(), onFlush: vi.fn(), onProblem: vi.fn() };
  const rpc = new JsonRpc(peer);
  return {
    ...peer,
    rpc,
    results: Array.from({ length }, () => rpc.call("read", {}).catch((it) => it)),
  };
}

test("responses come in any order, and only definite errors are definite", async () => {
  const { results, rpc } = withRequests(3);
  rpc.receive(
    '{"id":3,"error":{"message":"a","data":{"definite":true,"leader":"n2"}}}\r\n\n{"id":1,"res',
  );
  rpc.receive('ult":false,"error":null}\n{"id":2,"error":{"message":"not the leader"}}\n');
  expect(await Promise.all(results)).toMatchObject([
    false,
    { name: "Error" },
    { definite: true, leader: "n2" },
  ]);
});

test.each([
  [/stray output on line 1 of stdout: connected\n.*stderr/, "connected\n"],
  [/unknown id "1"/, '{"id":"1","result":1}\n'],
  [/unknown id 1 on line 2/, '{"id":1,"result":1}\n'.repeat(2)],
  [/neither a result nor an error/, '{"id":1}\n'],
  [/invalid error/, '{"id":1,"error":{"message":"a","data":{"definite":"false"}}}\n'],
  [/remove it from methods/, '{"id":1,"error":{"code":-32601,"message":"a"}}\n'],
  [/limit of 16 MiB/, "x".repeat(LINE_LIMIT_CHARS + 1)],
  [/never ends: \{"id":1/, '{"id":1,"result":1}'],
  [/"method":"read".*\nFlush/, ""],
])("reports %s", (problem, output) => {
  const { onProblem, rpc } = withRequests(1);
  rpc.receive(output);
  rpc.reportSilence();
  expect(onProblem.mock.calls[0][0]).toMatch(problem);
});

test("a full buffer is no flush", () => {
  const { onFlush, results, rpc } = withRequests(100);
  const [first, ...others] = results.map((_, at) => `{"id":${at + 1},"result":1}\n`);
  rpc.receive(others.join(""));
  expect(onFlush).not.toHaveBeenCalled();
  rpc.receive(first);
  expect(onFlush).toHaveBeenCalled();
});

test("64-bit integers keep their digits in both directions", async () => {
  const { results, rpc, write } = withRequests(1);
  rpc.receive('{"id":1,"result":[9007199254740993,9007199254740991,0.1234567890123456]}\n');
  expect(await results[0]).toEqual(["9007199254740993", 2 ** 53 - 1, 0.1234567890123456]);
  void rpc.call("release", [2n ** 53n + 1n]);
  expect(write.mock.lastCall[0]).toContain('"params":[9007199254740993]');
});
