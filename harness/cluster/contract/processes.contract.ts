import { describe, expect } from "vitest";
import { CallTimeout, NodeUnreachable } from "../../client/client.ts";
import { afterProbes } from "../cluster.ts";
import { expectToHold } from "./testing/expectations.ts";
import type { ContractFixture } from "./testing/fixture.ts";
import { grudgeOf } from "./testing/grudges.ts";
import { PATIENT_MS, SHORT_MS } from "./testing/timeouts.ts";

/** Process faults: kill, terminate, pause and freeze. */
export function describeProcesses(stage: ContractFixture): void {
  const { skip, start, recovered, test, testWith } = stage;

  describe.skipIf(skip.includes("kill"))("kill", () => {
    test("stops a node, and restart brings it back with its data", async () => {
      const session = await start();
      const { processes } = stage.cluster;
      await session.call("n1", { type: "save", file: "log", record: { a: 1 } }, PATIENT_MS);

      expect((await processes.kill("n1")).holds).toBe(true);
      expect(processes.state("n1")).toBe("down");
      const call = session.call("n1", { type: "echo" }, PATIENT_MS);
      await expect(call).rejects.toBeInstanceOf(NodeUnreachable);
      expect(await stage.cluster.inspect("n1")).toBeNull();
      expect((await processes.kill("n1")).holds).toBe(true);

      expect((await processes.restart("n1")).holds).toBe(true);
      expect(processes.state("n1")).toBe("running");
      const { files } = await session.call("n1", { type: "recovered" }, PATIENT_MS);
      expect(files).toEqual({ log: [{ a: 1 }] });
      expect((await processes.restart("n1")).holds).toBe(false);
      expect(stage.cluster.incidents()).toEqual([]);
    });

    test("times out an in-flight call immediately", async () => {
      const session = await start(["n1"]);
      const call = session.call("n1", { type: "silence" }, 10 * PATIENT_MS);
      const outcome = expect(call).rejects.toBeInstanceOf(CallTimeout);
      await stage.cluster.processes.kill("n1");
      await outcome;
    });

    test("verifies partitions and healing among the running nodes only", async () => {
      await start();
      await stage.cluster.processes.kill("n3");
      expect(
        (await stage.cluster.network.partition(grudgeOf({ n1: ["n2", "n3"] })).then(afterProbes))
          .holds,
      ).toBe(true);
      expect((await stage.cluster.network.heal().then(afterProbes)).holds).toBe(true);
    });
  });

  stage.sharing("pause and freeze", () => {
    testWith("pause")("pause suspends a node, and resume continues it", async () => {
      const session = await start();
      const { processes } = stage.cluster;
      await session.call("n1", { type: "append", file: "log", record: 1 }, PATIENT_MS);
      expect((await processes.pause("n1")).holds).toBe(true);
      expect(processes.state("n1")).toBe("paused");
      const echo = { type: "echo", value: 1 };
      await expect(session.call("n1", echo, SHORT_MS)).rejects.toBeInstanceOf(CallTimeout);
      const open = session.call("n1", echo, PATIENT_MS);
      expect((await processes.resume("n1")).holds).toBe(true);
      expect((await open).value).toBe(1);
      expect(processes.state("n1")).toBe("running");
      expect((await processes.resume("n1")).holds).toBe(true);
    });

    testWith("pause", "kill")("a paused node can be killed", async () => {
      await start();
      const { processes } = stage.cluster;
      await processes.pause("n2");
      expect((await processes.kill("n2")).holds).toBe(true);
      expect(processes.state("n2")).toBe("down");
      expect((await processes.pause("n2")).holds).toBe(false);
      expect((await processes.restart("n2")).holds).toBe(true);
      expect(processes.state("n2")).toBe("running");
    });

    testWith("freeze")("freezes a node and thaws it", async () => {
      const session = await start();
      const { nodeFaults, processes } = stage.cluster;
      expectToHold(await nodeFaults.inject("n1", { kind: "freeze" }));
      expect(processes.state("n1")).toBe("frozen");
      const open = session.call("n1", { type: "echo", value: 1 }, PATIENT_MS);
      const soon = session.call("n1", { type: "echo" }, SHORT_MS);
      await expect(soon).rejects.toBeInstanceOf(CallTimeout);
      expectToHold(await nodeFaults.heal("n1", "freeze"));
      expect((await open).value).toBe(1);
      expect(processes.state("n1")).toBe("running");
      expectToHold(await nodeFaults.heal("n1", "freeze"));
    });
  });

  testWith("terminate")("terminates a node, and keeps its data", async () => {
    const session = await start(["n1"]);
    const { processes } = stage.cluster;
    await session.call("n1", { type: "save", file: "log", record: 1 }, PATIENT_MS);
    expectToHold(await processes.terminate("n1"));
    expect(processes.state("n1")).toBe("down");
    expectToHold(await processes.terminate("n1"));
    expectToHold(await processes.restart("n1"));
    expect(await recovered(session, "n1")).toEqual({ log: [1] });
    expect(stage.cluster.incidents()).toEqual([]);
  });
}
