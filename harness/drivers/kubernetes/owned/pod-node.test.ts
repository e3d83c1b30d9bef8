import { expect, test } from "vitest";
import { PodNode } from "./pod-node.ts";

/** A node whose containers are fakes, which exit on SIGKILL. `ready` is the outcome of each `init`. */
function create(ready = () => Promise.resolve()) {
  const events = [];
  const exits = new Map();
  const agent = {
    async signal(id, signal) {
      events.push(`${signal} ${id}`);
      if (signal === "SIGKILL") exits.get(id)("was killed by SIGKILL");
      return { found: 1, states: { SIGKILL: [], SIGSTOP: ["T"] }[signal] ?? ["S"] };
    },
  };
  class FakePodNode extends PodNode {
    async startContainer(incarnation) {
      const id = `node-${incarnation}`;
      const ended = new Promise((resolve) => exits.set(id, resolve));
      return { id, name: id, ended, lastOutput: () => "last output" };
    }
  }
  const node = new FakePodNode({
    id: "n1",
    agent,
    initTimeoutMs: 10_000,
    openLink: () => ({ ready: ready(exits), write: () => true, close() {} }),
    onExited: (how) => events.push(`incident: ${how}`),
    onGone: () => events.push("gone"),
  });
  return { events, exits, node };
}

test("tutorial: a node is paused, terminated and restarted in a new container", async () => {
  const { events, node } = create();
  await node.start();
  expect([(await node.pause()).holds, node.state]).toEqual([true, "paused"]);
  expect([(await node.resume()).holds, node.state]).toEqual([true, "running"]);
  expect(await node.terminate()).toMatchObject({ holds: true, evidence: { graceSufficed: false } });
  expect([node.state, node.accept("line"), (await node.pause()).holds]).toEqual([
    "down",
    false,
    false,
  ]);
  expect(await node.restart()).toMatchObject({ holds: true, evidence: { incarnation: 2 } });
  expect((await node.restart()).holds).toBe(false);
  await node.close();
  expect(events).toEqual([
    ...["SIGSTOP node-1", "SIGCONT node-1", "SIGTERM node-1", "SIGKILL node-1", "gone"],
    ...["gone", "SIGKILL node-2"],
  ]);
  expect((await node.restart()).evidence.error).toContain("the cluster was stopped");
});

test("an exit of a node that was ready is an incident", async () => {
  const { events, exits, node } = create();
  await node.start();
  exits.get("node-1")("exited with status 3");
  await expect.poll(() => events).toEqual(["gone", "incident: exited with status 3"]);
  expect(node.state).toBe("down");
});

test("an exit during the start fails the start instead", async () => {
  const { events, node } = create(
    (exits) => new Promise(() => exits.get("node-1")("exited with status 3")),
  );
  await expect(node.start()).rejects.toThrow(
    "n1 did not start: it exited with status 3.\nlast output",
  );
  expect(events).toEqual(["gone"]);
});

test("a node that refuses init is killed", async () => {
  const { events, node } = create(() => Promise.reject(new Error("it refused")));
  await expect(node.start()).rejects.toThrow("n1 did not start: it refused");
  expect(events).toEqual(["SIGKILL node-1", "gone"]);
});
