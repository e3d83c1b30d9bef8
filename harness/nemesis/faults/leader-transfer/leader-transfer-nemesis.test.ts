import { expect, test } from "vitest";
import {
  AdministeredCluster,
  FAKE_ADMINISTRATION,
  instantClock,
} from "../../testing/administered-cluster.ts";
import { LeaderTransferNemesis } from "./leader-transfer-nemesis.ts";

function start(meanwhile = () => {}) {
  const cluster = new AdministeredCluster(5);
  cluster.elect("n1");
  const administered = {
    administration: FAKE_ADMINISTRATION,
    membersAtStart: ["n1", "n2", "n3"],
    clock: instantClock(meanwhile),
  };
  const nemesis = new LeaderTransferNemesis(cluster, 3, administered);
  return { cluster, nemesis, invoke: nemesis.invoke.bind(nemesis) };
}

test("tutorial: another member becomes the leader, and there is nothing to undo", async () => {
  const { invoke } = start();
  const record = await invoke("hand-over", { target: "member" });
  expect(record).toMatchObject({ fault: "hand-over", outcome: "installed", target: "member" });
  const [, to = "none"] = record.nodes;
  expect(["n2", "n3"]).toContain(to);
  expect(record).toMatchObject({
    effect: { handOver: { ask: "n1", to } },
    evidence: { leaders: [to] },
    description: `leadership transfer from n1 to ${to}: ${to} is the leader`,
  });
  expect(await invoke("stop-hand-over", null)).toMatchObject({
    phase: "stop",
    outcome: "healed",
  });
});

test("the transfer is skipped if the leader stays the same, regardless of its response", async () => {
  const { cluster, invoke } = start();
  const value = { handOver: { ask: "n1", to: "n3" } };
  cluster.answers.set("n1", 11);
  expect(await invoke("hand-over", value)).toMatchObject({
    outcome: "skipped",
    target: "explicit",
    effect: value,
    description: "leadership transfer from n1 to n3: refused (n1: not now)",
  });
  cluster.answers.set("n1", "never");
  expect((await invoke("hand-over", value)).description).toContain("open (n1 did not answer");
});

test("the transfer is skipped if there is no leader or no successor", async () => {
  const { cluster, invoke } = start();
  cluster.states.set("n2", "down").set("n3", "paused");
  const alone = await invoke("hand-over", { target: "member" });
  expect(alone).toMatchObject({ outcome: "skipped", description: "n1 is the only running member" });
  cluster.states.set("n1", "down");
  const headless = await invoke("hand-over", { target: "member" });
  expect(headless.description).toBe("no running node reports being the leader");
  const stranger = await invoke("hand-over", { handOver: { ask: "n9", to: "n1" } });
  expect(stranger.description).toBe("cannot request a leadership transfer from n9 to n1");
});

test("a transfer in progress is reported", async () => {
  const { nemesis, invoke } = start();
  const done = invoke("hand-over", { target: "member" });
  while (nemesis.underWay() === null) await Promise.resolve();
  const begun = nemesis.underWay();
  const { effect } = await done;
  expect(begun).toMatchObject({ f: "hand-over", record: { outcome: "skipped", effect } });
  expect(nemesis.underWay()).toBeNull();
});

test("a transfer that is aimed at a paused node goes to that node", async () => {
  const { cluster, invoke } = start();
  await cluster.processes.pause("n3");
  const { effect } = await invoke("hand-over", { target: "member", among: ["n3"] });
  expect(effect.handOver.to).toBe("n3");
});

test("a real server may acknowledge a transfer before it ends", async () => {
  const later: (() => void)[] = [];
  const { cluster, invoke } = start(() => later.shift()?.());
  const openSession = () => ({ call: async () => ({ type: "transfer_ok" }) });
  Object.assign(cluster, { driver: "local", openSession });
  const value = { handOver: { ask: "n1", to: "n3" } };
  expect(await invoke("hand-over", value)).toMatchObject({
    outcome: "skipped",
    description: "leadership transfer from n1 to n3: acknowledged, but n1 still leads",
  });
  later.push(
    () => cluster.views.set("n1", { leader: false }),
    () => cluster.elect("n3"),
  );
  expect(await invoke("hand-over", value)).toMatchObject({
    outcome: "installed",
    nodes: ["n1", "n3"],
  });
});
