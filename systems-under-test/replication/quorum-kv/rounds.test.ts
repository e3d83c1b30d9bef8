import { expect, test } from "vitest";
import { TestEnv } from "../../kit/testing/test-env.ts";
import { type RoundRequest, Rounds } from "./rounds.ts";

function startRounds(countsTwice = false) {
  const env = new TestEnv("n1", ["n2", "n3"]);
  const asked: string[] = [];
  const rounds = new Rounds<string>("test", {
    env,
    countsTwice,
    retryMs: 100,
    boot: () => 7,
    askSelf: (body) => asked.push(String(body.id)),
  });
  const seen: string[] = [];
  const question: RoundRequest<string> = {
    targets: ["n1", "n2", "n3"],
    timeoutMs: 250,
    bodyFor: () => ({ type: "hello" }),
    onResponse: (from, response) => seen.push(`${from} ${response}`),
    onEnd: (missing) => seen.push(`end without ${missing.join(" ")}`),
  };
  return { env, rounds, question, seen, asked };
}

test("tutorial: a round sends to all targets, reports each response and ends with the last", () => {
  const { asked, env, question, rounds, seen } = startRounds();
  rounds.begin(question);
  expect(env.takeSent("hello").map(({ to, body }) => [to, body.id])).toEqual([
    ["n2", "7.1"],
    ["n3", "7.1"],
  ]);
  expect(asked).toEqual(["7.1"]);
  for (const node of ["n3", "n1", "n2"]) rounds.onResponse("7.1", node, "hi");
  expect(seen).toEqual(["n3 hi", "n1 hi", "n2 hi", "end without "]);
  expect(rounds.openCount).toBe(0);
  expect(env.timers.size).toBe(0);
});

test("only targets that have not responded are retried, until the timeout", () => {
  const { env, question, rounds, seen } = startRounds();
  rounds.begin(question);
  env.takeSent("hello");
  rounds.onResponse("7.1", "n2", "hi");
  for (env.nowMs = 100; env.nowMs < 250; env.nowMs += 100) {
    rounds.onTimer("test round 7.1");
    expect(env.takeSent("hello").map(({ to }) => to)).toEqual(["n3"]);
  }
  rounds.onTimer("test round 7.1");
  expect(seen).toEqual(["n2 hi", "end without n1 n3"]);
  rounds.onResponse("7.1", "n3", "late");
  expect(seen).toHaveLength(2);
});

test("duplicate responses, responses from non-targets and responses to an earlier boot are ignored", () => {
  const { question, rounds, seen } = startRounds();
  rounds.begin(question);
  for (const [id, node] of [
    ["7.1", "n2"],
    ["7.1", "n2"],
    ["7.1", "n9"],
    ["6.1", "n3"],
  ] as const)
    rounds.onResponse(id, node, "hi");
  expect(seen).toEqual(["n2 hi"]);
});

test("count-node-twice: a duplicate response is reported too", () => {
  const { question, rounds, seen } = startRounds(true);
  rounds.begin(question);
  for (let copy = 0; copy < 2; copy++) rounds.onResponse("7.1", "n2", "hi");
  expect(seen).toEqual(["n2 hi", "n2 hi"]);
});

test("an abandoned round ignores responses and sends no more requests", () => {
  const { env, question, rounds, seen } = startRounds();
  rounds.begin({
    ...question,
    onResponse: (from, _, round) => {
      seen.push(from);
      round.abandon();
      round.add(["n4"]);
    },
  });
  env.takeSent("hello");
  rounds.onResponse("7.1", "n2", "hi");
  rounds.onResponse("7.1", "n3", "hi");
  expect(seen).toEqual(["n2"]);
  expect(env.takeSent("hello")).toEqual([]);
});
