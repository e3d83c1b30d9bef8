import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { ownFailures } from "../../checkers/health/failed-faults.ts";
import { whyUntested } from "../../checkers/health/fault-gaps.ts";
import { countFaults } from "../../checkers/health/nemesis-coverage.ts";
import { PERFECT_LINKS } from "../../cluster/cluster.ts";
import { faultRecords } from "../../core/faults/faults.ts";
import { createRealClock } from "../../core/time/real-clock.ts";
import { partitionLinks } from "../../drivers/network/partition.ts";
import { Traffic } from "../../drivers/network/traffic.ts";
import { PartitionNemesis } from "../../nemesis/faults/partition/partition-nemesis.ts";
import { FakeCluster } from "../../nemesis/testing/fake-cluster.ts";
import { runFaults } from "../../nemesis/testing/run-faults.ts";
import { Journal } from "../runner/journal.ts";
import { VirtualClock } from "../runner/testing/virtual-clock.ts";

const apart = (a, b) => ({ grudge: { [a]: [b], [b]: [a] } });

test.each([
  { probes: "silent", dropped: 0, counts: { verified: 1, failed: 0 } },
  { probes: "open", dropped: 5, counts: { verified: 0, failed: 1 } },
  { probes: "unfinished", dropped: 5, counts: { verified: 1, failed: 0 } },
  { probes: "unfinished", dropped: 0, counts: { verified: 0, failed: 0 } },
])("a partition with $probes probes and $dropped drops", async ({ counts, dropped, probes }) => {
  const { journal, respond, step } = setUp(2, dropped);
  await step("start-partition", apart("n1", "n2"));
  if (probes !== "unfinished") await respond(probes);
  await step("stop-partition");
  const history = journal.history();
  expect(countFaults(history).partition).toMatchObject(counts);
  const isLeftOut = whyUntested("partition", history)?.kind === "fault-not-injected";
  expect(isLeftOut).toBe(counts.verified === 0);
});

test("a response after another network fault is no leak", async () => {
  const { journal, members, respond, step } = setUp(2, 5);
  await step("start-partition", apart("n1", "n2"));
  await members[0].traffic.change({ reset: true });
  await respond("refused");
  await step("stop-partition");
  expect(countFaults(journal.history()).partition).toMatchObject({ verified: 1, failed: 0 });
});

test.each([
  [1, "healed"],
  [2, "failed"],
])("a heal whose links were silent %i times has %s", async (times, outcome) => {
  const { journal, respond, step } = setUp(2);
  await step("stop-partition");
  for (let n = 0; n < times; n++) await respond("silent");
  await step("start-partition", apart("n1", "n2"));
  expect(faultRecords(journal.history())[0].record.outcome).toBe(outcome);
});

test("a step of a scripted test waits for its probes", async () => {
  const { cluster, respond } = setUp(2);
  const record = new PartitionNemesis(cluster, 1).invoke("start-partition", apart("n1", "n2"));
  await setImmediate();
  await respond("open");
  expect((await record).outcome).toBe("failed");
});

test.each([true, false])("the last heal of a run waits for its probes: %s", async (holds) => {
  const cluster = Object.assign(new FakeCluster(3), { driver: "docker" });
  const applied = { holds: true, evidence: {} };
  const probes = { soFar: () => applied, finish: async () => ({ holds, evidence: {} }) };
  cluster.network.heal = async () => ({ ...applied, probes });
  const clock = new VirtualClock();
  const { history, records } = await runFaults(cluster, "partition", {
    clock,
    gapMs: 500,
    more: { clock },
  });
  expect(records.some((it) => it.isUnconfirmed)).toBe(true);
  expect(records.at(-1)).not.toHaveProperty("isUnconfirmed");
  expect(ownFailures(history)).toHaveLength(holds ? 0 : 1);
});

test("one partition changes into another with no gap", async () => {
  const { blocking, step } = setUp(4);
  await step("start-partition", apart("n1", "n2"));
  blocking.length = 0;
  await step("start-partition", apart("n3", "n4"));
  expect(blocking.filter((it) => !/n1 n2|n3 n4/.test(it))).toEqual([]);
  expect(blocking.at(-1)).toBe("n3 n4");
});

/** The real nemesis and driver code, over agents whose probes end when the test responds to them. */
function setUp(nodeCount, dropped = 0) {
  const cluster = new FakeCluster(nodeCount);
  const waiting = [];
  const drops = new Map();
  /** After each change, the nodes that have rules. */
  const blocking = [];
  const members = cluster.nodes.map((id) => {
    const agent = {
      probe: () => new Promise((resolve) => waiting.push(resolve)),
      async apply(state) {
        const droppedPackets = drops.get(id) ? dropped : 0;
        drops.set(id, state.drops.length);
        blocking.push(cluster.nodes.filter((it) => drops.get(it)).join(" "));
        return { ok: true, evidence: { droppedPackets } };
      },
    };
    const traffic = new Traffic({ agent, blockedPorts: [], linkConditions: PERFECT_LINKS });
    return { id, address: id, agent, traffic, node: { state: "running" } };
  });
  cluster.network.partition = (grudge) => partitionLinks(members, grudge, []);
  cluster.network.heal = () => cluster.network.partition(new Map());
  const clock = createRealClock();
  const nemesis = new PartitionNemesis(cluster, 1, clock);
  const journal = new Journal(clock, () => {});
  const step = async (f, value = null) =>
    journal.record({ process: "nemesis", type: "info", f, value: await nemesis.invoke(f, value) });
  const respond = async (outcome) => {
    await setImmediate();
    for (const resolve of waiting.splice(0)) resolve([{ outcome }]);
    await setImmediate();
  };
  return { blocking, cluster, journal, members, respond, step };
}
