import { expect, test } from "vitest";
import { HarnessError } from "../../../core/errors.ts";
import {
  AdministeredCluster,
  FAKE_ADMINISTRATION,
  instantClock,
} from "../../testing/administered-cluster.ts";
import { MembershipNemesis } from "./membership-nemesis.ts";

function start(...leaders: readonly string[]) {
  const cluster = new AdministeredCluster(5);
  for (const leader of leaders) cluster.elect(leader);
  const meanwhile: (() => void)[] = [];
  const administered = {
    administration: FAKE_ADMINISTRATION,
    membersAtStart: ["n1", "n2", "n3"],
    clock: instantClock(() => meanwhile.shift()?.()),
  };
  const nemesis = new MembershipNemesis(cluster, 7, administered);
  return {
    cluster,
    meanwhile,
    nemesis,
    change: (target: string) => nemesis.invoke("change-members", { target }),
    ask: (...changes: readonly { ask: string; add: string[]; remove: string[] }[]) =>
      nemesis.invoke("change-members", { changes }),
    restore: () => nemesis.invoke("restore-members", null),
  };
}

const ADD_N4 = { ask: "n1", add: ["n4"], remove: [] };

test("tutorial: a node joins, a majority of the new members confirms it, and healing removes it", async () => {
  const { change, cluster, restore } = start("n1");
  const record = await change("join");
  expect(record).toMatchObject({ fault: "membership", outcome: "installed", target: "join" });
  const [joined = "none"] = record.nodes;
  expect(["n4", "n5"]).toContain(joined);
  expect(record.description).toBe(`n1: +${joined}, members are n1 n2 n3 ${joined}`);
  expect(record.effect).toEqual({ changes: [{ ask: "n1", add: [joined], remove: [] }] });
  expect(await restore()).toMatchObject({
    phase: "stop",
    outcome: "healed",
    nodes: ["n1", "n2", "n3"],
    description: "members restored to n1 n2 n3",
  });
  expect(cluster.membersBy("n2")).toEqual(["n1", "n2", "n3"]);
});

test("replaying the recorded effect makes the same change", async () => {
  const first = start("n1");
  const { effect } = await first.change("replace");
  const second = start("n1");
  const [change] = (effect as { changes: [typeof ADD_N4] }).changes;
  expect(await second.ask(change)).toMatchObject({ outcome: "installed", effect });
  expect(second.cluster.membersBy("n1")).toEqual(first.cluster.membersBy("n1"));
});

test("each of two nodes that report being the leader gets its own change", async () => {
  const { change, cluster } = start("n1", "n2");
  cluster.answers.set("n1", "never");
  const { description, outcome } = await change("reshape");
  expect(cluster.asked).toEqual(["n1", "n2"]);
  expect(outcome).toBe("installed");
  expect(description).toContain(
    "not complete but may still take effect (n1 did not answer 'change'",
  );
});

test("rivals: both the outgoing leader and its successor get a change", async () => {
  const { ask, change, cluster, meanwhile } = start("n1");
  await ask(ADD_N4);
  cluster.answers.set("n1", "never").set("n2", 11);
  meanwhile.push(
    () => {},
    () => {},
    () => cluster.elect("n2"),
  );
  const { effect, outcome } = await change("rivals");
  expect(effect).toMatchObject({
    changes: [{ ask: "n1", transferTo: expect.stringMatching(/^n[234]$/) }, { ask: "n2" }],
  });
  expect(outcome).toBe("skipped");
  expect(cluster.asked.toSorted()).toEqual(["n1", "n1", "n1", "n2"]);
});

test("a change that is refused or times out is skipped, and one that is not verified has failed", async () => {
  const { ask, cluster } = start("n1");
  cluster.answers.set("n1", 11);
  expect(await ask(ADD_N4)).toMatchObject({
    outcome: "skipped",
    description: "n1: +n4, refused (n1: not now)",
    effect: { changes: [ADD_N4] },
  });
  cluster.answers.set("n1", 0);
  expect((await ask(ADD_N4)).description).toMatch(
    /^n1: \+n4, not complete but may still take effect/,
  );
  cluster.answers.clear();
  cluster.deaf = ["n1", "n2", "n3"];
  const unseen = await ask(ADD_N4);
  expect(unseen).toMatchObject({ outcome: "failed", nodes: ["n4"] });
  expect(unseen.description).toBe(
    "n1: +n4, acknowledged but not verified on a majority of the members",
  );
});

test("a removal that would leave too few members is replaced by another change", async () => {
  const { change } = start("n1");
  expect((await change("leave")).description).toMatch(/members are( n\d){3,}$/);
});

test("enough members remain, with a majority running", async () => {
  const { change, cluster } = start("n1");
  cluster.states.set("n2", "down").set("n3", "down").set("n4", "down").set("n5", "paused");
  expect((await change("join")).description).toMatch(
    /^the members .* would not have a running majority$/,
  );
  cluster.states.set("n1", "down");
  expect((await change("join")).description).toBe("no running node reports being the leader");
  expect(cluster.asked).toEqual([]);
});

test("if nodes may be lost, an unsafe change is replaced, and a removal from three members is reverted", async () => {
  const cluster = new AdministeredCluster(3);
  cluster.elect("n1");
  const clock = instantClock();
  const membersAtStart = cluster.nodes;
  const administered = { administration: FAKE_ADMINISTRATION, membersAtStart, clock };
  const nemesis = new MembershipNemesis(cluster, 7, administered, ["n3"]);
  // Every node is a member, so none can join. Without n1 or n2, losing n3 would leave no majority.
  const record = await nemesis.invoke("change-members", { target: "join" });
  expect(record).toMatchObject({
    outcome: "installed",
    nodes: ["n3"],
    description: "n1: -n3, members are n1 n2; then n1: +n3, members are n1 n2 n3",
    effect: {
      changes: [
        { ask: "n1", remove: ["n3"] },
        { ask: "n1", add: ["n3"] },
      ],
    },
  });
  expect(cluster.membersBy("n2")).toEqual(["n1", "n2", "n3"]);
});

test("unknown nodes are dropped from explicit changes", async () => {
  const { ask, cluster } = start("n1");
  const record = await ask({ ask: "n1", add: ["n4", "n9"], remove: [] }, { ...ADD_N4, ask: "n8" });
  expect(record.effect).toEqual({ changes: [ADD_N4] });
  expect(await ask({ ask: "n9", add: ["n4"], remove: [] })).toMatchObject({ outcome: "skipped" });
  expect(cluster.asked).toEqual(["n1"]);
});

test("a heal that is refused fails, and can be retried", async () => {
  const { ask, cluster, restore } = start("n1");
  await ask(ADD_N4);
  cluster.answers.set("n1", 11);
  expect(await restore()).toMatchObject({
    outcome: "failed",
    evidence: { answer: "refused: n1: not now" },
  });
  cluster.answers.clear();
  expect(await restore()).toMatchObject({ outcome: "healed" });
});

test("a removed node that can no longer start is not added back", async () => {
  const { ask, cluster, restore } = start("n1");
  await ask({ ask: "n1", add: ["n4"], remove: ["n3"] });
  cluster.failures = { refuse: ["n2", "n3"] };
  expect(await restore()).toMatchObject({
    outcome: "healed",
    nodes: ["n1", "n2"],
    description: "members restored to n1 n2",
  });
});

test("an unknown operation or value is a harness error", async () => {
  await expect(start("n1").change("everybody")).rejects.toThrow(HarnessError);
});

test("a change in progress is reported", async () => {
  const { change, nemesis } = start("n1");
  expect(nemesis.underWay()).toBeNull();
  const done = change("join");
  while (nemesis.underWay() === null) await Promise.resolve();
  const begun = nemesis.underWay();
  const { effect } = await done;
  expect(begun).toMatchObject({ f: "change-members", record: { outcome: "skipped", effect } });
  expect(nemesis.underWay()).toBeNull();
});

test("the members of a real cluster get time to learn of an acknowledged change", async () => {
  const { ask, cluster, meanwhile } = start("n1");
  Object.assign(cluster, { driver: "local", deaf: ["n2", "n3"] });
  meanwhile.push(
    () => {},
    () => cluster.views.set("n2", { members: cluster.membersBy("n1") }),
  );
  expect(await ask(ADD_N4)).toMatchObject({ outcome: "installed", nodes: ["n4"] });
});
