import { expect, test } from "vitest";
import { random } from "../../harness/core/random.ts";
import { Connections } from "./connections.ts";
import { TestEnv } from "./testing/test-env.ts";

/** Two nodes and a network. `copiesOf` determines how many copies of each message arrive. */
function pair(seed, copiesOf = () => 1) {
  const draw = random(seed, "network");
  const heard = { a: [], b: [] };
  const closed = [];
  const sides = [
    ["a", "b"],
    ["b", "a"],
  ].map(([self, other]) => {
    const env = new TestEnv(self, [other]);
    const connections = new Connections(env, {
      intervalMs: 10,
      patienceMs: 100,
      onMessage: (_, { n }) => heard[self].push(n),
      onClosed: () => closed.push(self),
    });
    return { env, connections };
  });
  const [a, b] = sides;
  const step = () => {
    const sent = sides.flatMap(({ env }) =>
      env.sent.splice(0).map((it) => ({ ...it, from: env.self })),
    );
    const copies = draw.shuffle(sent).flatMap((it) => Array(copiesOf(draw)).fill(it));
    for (const { body, from, to } of copies)
      sides.find(({ env }) => env.self === to).connections.receive(from, body);
    for (const { connections, env } of sides) {
      env.nowMs += 10;
      connections.onTimer();
    }
  };
  return { a, b, closed, heard, step };
}

test("tutorial: the node that opens a connection sends first and gets replies on it", () => {
  const { a, b, heard, step } = pair(1);
  a.connections.open("b");
  a.connections.send("b", { type: "hello", n: 1 });
  step();
  b.connections.send("a", { type: "hello", n: 2 });
  step();
  expect(heard).toEqual({ a: [2], b: [1] });
});

test("messages arrive in order and exactly once on an unreliable network", () => {
  const numbers = Array.from({ length: 40 }, (_, n) => n);
  for (let seed = 1; seed <= 50; seed++) {
    const { a, b, heard, step } = pair(seed, (draw) => draw.pick([0, 1, 1, 2]));
    a.connections.open("b");
    for (const n of numbers) {
      a.connections.send("b", { type: "x", n });
      if (heard.b.length > 0) b.connections.send("a", { type: "x", n: heard.a.length });
      step();
    }
    for (let i = 0; i < 40; i++) step();
    expect(heard.b).toEqual(numbers);
    expect(new Set(heard.a).size).toBeGreaterThan(0);
  }
});

test("a silent connection closes on both sides, and delayed messages do not reopen it", () => {
  let isCut = false;
  const { a, b, closed, heard, step } = pair(1, () => (isCut ? 0 : 1));
  a.connections.open("b");
  a.connections.send("b", { type: "x", n: 1 });
  for (let i = 0; i < 3; i++) step();
  const [late] = a.env.sent;
  isCut = true;
  for (let i = 0; i < 12; i++) step();
  expect(closed.sort()).toEqual(["a", "b"]);
  b.connections.receive("a", late.body);
  expect(b.env.takeSent("reset")).toHaveLength(1);
  expect(heard.b).toEqual([1]);
});
