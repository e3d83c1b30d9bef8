import { expect } from "vitest";
import { CallTimeout } from "../../client/client.ts";
import type { NodeId } from "../../core/ids.ts";
import { afterProbes, PERFECT_LINKS } from "../cluster.ts";
import { expectToHold } from "./testing/expectations.ts";
import type { ContractFixture } from "./testing/fixture.ts";
import { grudgeOf } from "./testing/grudges.ts";
import { PATIENT_MS } from "./testing/timeouts.ts";

const HOUR_MS = 3_600_000;

/** Faults that stay active on one running node. */
export function describeNodeFaults(stage: ContractFixture): void {
  const { start, eventually, expectBlocked, testWith } = stage;

  stage.sharing("faults that can be healed", () => {
    testWith("clock")("skews one node's clock, and the skew survives a restart", async () => {
      const session = await start();
      const { processes, nodeFaults } = stage.cluster;
      const realtimeMs = async (node: NodeId) =>
        Number((await session.call(node, { type: "clock" }, PATIENT_MS)).realtimeMs);
      const beganMs = await realtimeMs("n2");
      // A cluster in virtual time has its own date.
      if (stage.inRealTime) expect(Math.round((beganMs - Date.now()) / HOUR_MS) + 0).toBe(0);
      // Adding 0 turns -0 into 0.
      const hoursAhead = async (node: NodeId) =>
        Math.round(((await realtimeMs(node)) - beganMs) / HOUR_MS) + 0;
      expect(await hoursAhead("n1")).toBe(0);
      const skew = { kind: "clock", offsetMs: 5 * HOUR_MS, driftPpm: 1_000 } as const;
      expectToHold(await nodeFaults.inject("n1", skew));
      expect([await hoursAhead("n1"), await hoursAhead("n2")]).toEqual([5, 0]);
      expectToHold(await nodeFaults.inject("n1", { ...skew, offsetMs: -2 * HOUR_MS }));
      expect(await hoursAhead("n1")).toBe(-2);
      await processes.kill("n1");
      expectToHold(await processes.restart("n1"));
      expect(await hoursAhead("n1")).toBe(-2);
      for (let times = 0; times < 2; times++) {
        expectToHold(await nodeFaults.heal("n1", "clock"));
        expect(await hoursAhead("n1")).toBe(0);
      }
    });

    testWith("packet")("delays and drops the messages of one node", async () => {
      const session = await start();
      const { nodeFaults } = stage.cluster;
      const conditions = {
        ...PERFECT_LINKS,
        latency: { kind: "uniform", meanMs: 40 },
        lossPpm: 300_000,
      } as const;
      expectToHold(await nodeFaults.inject("n1", { kind: "packet", conditions }));
      await expectBlocked(session, []);
      expectToHold(
        await stage.cluster.network.partition(grudgeOf({ n2: ["n1"] })).then(afterProbes),
      );
      await expectBlocked(session, ["n1->n2"]);
      for (let times = 0; times < 2; times++) expectToHold(await nodeFaults.heal("n1", "packet"));
      expectToHold(await stage.cluster.network.heal().then(afterProbes));
      await expectBlocked(session, []);
    });

    testWith("bandwidth")("limits the outgoing bandwidth of one node", async () => {
      const session = await start();
      const { nodeFaults } = stage.cluster;
      const bytes = 1_000_000;
      const borneBytes = async () =>
        Number((await session.call("n2", { type: "borne" }, PATIENT_MS)).bytes);
      const narrow = { kind: "bandwidth", kbitPerSecond: 100 } as const;
      expectToHold(await nodeFaults.inject("n1", narrow));
      const send = () => session.call("n1", { type: "burden", to: "n2", bytes }, PATIENT_MS);
      await send();
      // It would take 80 s.
      expect(await borneBytes()).toBe(0);
      expectToHold(await nodeFaults.heal("n1", "bandwidth"));
      // A node resets a connection that stalls, which loses the first message. So wait for the link, and send another.
      await expectBlocked(session, []);
      await send();
      await eventually(async () => (await borneBytes()) >= bytes);
    });

    testWith("reset")("resets the connections of one node", async () => {
      const session = await start();
      const { nodeFaults } = stage.cluster;
      await expectBlocked(session, []);
      expectToHold(await nodeFaults.inject("n1", { kind: "reset" }));
      await expectBlocked(session, ["n1->n2", "n1->n3", "n2->n1", "n3->n1"]);
      for (let times = 0; times < 2; times++) expectToHold(await nodeFaults.heal("n1", "reset"));
      await expectBlocked(session, []);
    });

    testWith("cpu")("limits the CPU time of one node", async () => {
      const session = await start();
      const { nodeFaults } = stage.cluster;
      expectToHold(await nodeFaults.inject("n1", { kind: "cpu", percent: 20 }));
      expect((await session.call("n1", { type: "echo" }, PATIENT_MS)).type).toBe("echo_ok");
      for (let times = 0; times < 2; times++) expectToHold(await nodeFaults.heal("n1", "cpu"));
    });
  });

  testWith("memory")("makes the kernel kill a node that exceeds its memory limit", async () => {
    const session = await start(["n1"]);
    const { processes, nodeFaults } = stage.cluster;
    expectToHold(await nodeFaults.inject("n1", { kind: "memory", megabytes: 150 }));
    const hog = session.call("n1", { type: "hog", megabytes: 400 }, PATIENT_MS);
    await expect(hog).rejects.toBeInstanceOf(CallTimeout);
    await eventually(() => stage.cluster.incidents().length > 0);
    expect(stage.cluster.incidents()).toMatchObject([{ node: "n1", cause: "memory" }]);
    expect(processes.state("n1")).toBe("down");
    expectToHold(await nodeFaults.heal("n1", "memory"));
    expect(processes.state("n1")).toBe("running");
    expectToHold(await nodeFaults.heal("n1", "memory"));
  });
}
