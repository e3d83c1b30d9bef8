import { expect } from "vitest";
import type { NodeId } from "../../core/ids.ts";
import { afterProbes } from "../cluster.ts";
import type { ContractFixture } from "./testing/fixture.ts";
import { grudgeOf, isolate, linksOf } from "./testing/grudges.ts";
import { PATIENT_MS } from "./testing/timeouts.ts";

const NODES = ["n1", "n2", "n3", "n4", "n5"];

/** Named partitions. Each maps a node to the nodes whose messages it drops. */
const PARTITIONS: Readonly<Record<string, Readonly<Record<NodeId, readonly NodeId[]>>>> = {
  "one isolated node": isolate(["n1"], ["n2", "n3", "n4", "n5"]),
  "a majority and a minority": isolate(["n1", "n2"], ["n3", "n4", "n5"]),
  "a bridge": isolate(["n1", "n2"], ["n4", "n5"]),
  "a ring of majorities": {
    n1: ["n3", "n4"],
    n2: ["n4", "n5"],
    n3: ["n5", "n1"],
    n4: ["n1", "n2"],
    n5: ["n2", "n3"],
  },
  "one link, one way": { n1: ["n2"] },
  "a node that cannot receive": { n3: ["n1", "n2", "n4", "n5"] },
  "a node that cannot send": { n1: ["n3"], n2: ["n3"], n4: ["n3"], n5: ["n3"] },
};

/** Partitions and clogs: which links deliver messages. */
export function describeNetwork(stage: ContractFixture): void {
  const { start, expectBlocked, test, testWith } = stage;

  stage.sharing("five nodes", () => {
    test("blocks exactly the links in a grudge, replacing the previous partition, and heals", async () => {
      const session = await start(NODES);
      await expectBlocked(session, []);
      for (const [partition, refusals] of Object.entries(PARTITIONS)) {
        const grudge = grudgeOf(refusals);
        expect(
          (await stage.cluster.network.partition(grudge).then(afterProbes)).holds,
          partition,
        ).toBe(true);
        await expectBlocked(session, linksOf(grudge), partition);
      }
      for (let times = 0; times < 2; times++) {
        expect((await stage.cluster.network.heal().then(afterProbes)).holds).toBe(true);
        await expectBlocked(session, []);
      }
    });

    test("counts the system's traffic that a partition dropped, but not the probes", async () => {
      const session = await start(NODES);
      const { network } = stage.cluster;
      const grudge = grudgeOf(isolate(["n1"], ["n2"]));
      expect(await network.partition(grudge)).not.toHaveProperty("droppedTraffic");
      await expectBlocked(session, linksOf(grudge));
      const replaced = await network.partition(grudgeOf(isolate(["n4"], ["n5"])));
      expect(replaced.droppedTraffic).toBeGreaterThan(0);
      expect(replaced.evidence).toMatchObject({ droppedTraffic: replaced.droppedTraffic });
      expect(await network.heal()).toMatchObject({
        droppedTraffic: 0,
        evidence: { droppedTraffic: 0 },
      });
    });

    test("keeps client connections working when a node is isolated", async () => {
      const session = await start(NODES);
      await stage.cluster.network.partition(grudgeOf(isolate(["n1"], NODES.slice(1))));
      const reply = await session.call("n1", { type: "echo", value: 1 }, PATIENT_MS);
      expect(reply.value).toBe(1);
      await stage.cluster.network.heal();
    });
  });

  testWith("clog")("buffers messages on a clogged link and delivers them in order", async () => {
    const session = await start();
    const { cluster } = stage;
    const notify = (to: NodeId, token: string) =>
      session.call("n1", { type: "tell", to, token }, PATIENT_MS);
    const receivedBy = async (node: NodeId) =>
      (await session.call(node, { type: "heard" }, PATIENT_MS)).tokens;
    expect((await cluster.network.clog([{ from: "n1", to: "n2" }])).holds).toBe(true);
    for (const token of ["a", "b", "c"]) await notify("n2", token);
    await notify("n3", "d");
    await stage.eventually(async () => `${await receivedBy("n3")}` === "d");
    expect(await receivedBy("n2")).toEqual([]);
    expect(await cluster.network.clog([])).toEqual({
      holds: true,
      evidence: { clogged: [], waited: { "n1->n2": 3 } },
    });
    await stage.eventually(async () => `${await receivedBy("n2")}` === "a,b,c");
    await cluster.network.clog([{ from: "n1", to: "n2", afterMs: 0, forMs: 20 }]);
    await notify("n2", "e");
    await stage.eventually(async () => `${await receivedBy("n2")}` === "a,b,c,e");
  });
}
