import { describe, expect, it } from "vitest";
import { CallTimeout } from "../../client/client.ts";
import type { Json } from "../../core/values/json.ts";
import type { Body } from "../../node/message.ts";
import { expectToHold } from "./testing/expectations.ts";
import type { ContractFixture } from "./testing/fixture.ts";
import { PATIENT_MS } from "./testing/timeouts.ts";

/** Disk faults: power loss, corruption and a full disk. */
export function describeDisks(stage: ContractFixture): void {
  const { skip, start, play, eventually, recovered, test, testWith } = stage;

  testWith("power-loss")("power loss discards unsynced writes", async () => {
    const session = await start(["n1"]);
    const { processes } = stage.cluster;
    const write = (body: Body) => session.call("n1", body, PATIENT_MS);
    await write({ type: "save", file: "log", record: "synced" });
    await write({ type: "overwrite", file: "term", records: [1] });
    await write({ type: "append", file: "log", record: "unsynced" });
    await write({ type: "rewrite", file: "term", records: [2, 3] });
    expectToHold(await processes.losePower("n1"));
    expect(processes.state("n1")).toBe("down");
    expectToHold(await processes.restart("n1"));
    const files = await recovered(session, "n1");
    if (stage.mayKeepUnsynced) {
      const { log, term } = files as Record<string, Json>;
      expect([["synced"], ["synced", "unsynced"]]).toContainEqual(log);
      expect([[1], [2, 3]]).toContainEqual(term);
    } else expect(files).toEqual({ log: ["synced"], term: [1] });
    expect(stage.cluster.incidents()).toEqual([]);
  });

  test("a stalled disk completes no more syncs until the node restarts, while the node keeps running", async () => {
    const session = await start(["n1"]);
    const { processes } = stage.cluster;
    const save = (record, withinMs) =>
      session.call("n1", { type: "save", file: "log", record }, withinMs);
    expectToHold(await processes.stallDisk("n1", 1));
    await save("last", PATIENT_MS);
    await expect(save("pending", 300)).rejects.toThrow(CallTimeout);
    expect(await recovered(session, "n1")).toEqual({});
    expectToHold(await processes.kill("n1"));
    expectToHold(await processes.restart("n1"));
    expect(await recovered(session, "n1")).toEqual({ log: ["last", "pending"] });
    await save("synced", PATIENT_MS);
  });

  describe.skipIf(skip.includes("corruption"))("corruption", () => {
    const corrupt = (corruption) =>
      stage.cluster.nodeFaults.inject("n1", { kind: "corruption", corruption });
    const saved = async () => {
      const session = await start(["n1"]);
      const write = (body: Body) => session.call("n1", body, PATIENT_MS);
      for (const record of [1, 2, 3]) await write({ type: "save", file: "log", record });
      await write({ type: "overwrite", file: "term", records: [7] });
      return session;
    };

    it.each(["bit-flip", "misdirected"] as const)(
      "with the bound found-out is detected, and the node refuses to start: %s",
      (kind) =>
        play(async () => {
          await saved();
          const { processes } = stage.cluster;
          expect(processes.isCorrupted("n1")).toBe(false);
          expectToHold(await corrupt({ kind, bound: "found-out", seed: 7 }));
          expect([processes.state("n1"), processes.isCorrupted("n1")]).toEqual(["down", true]);
          for (let attempt = 0; attempt < 2; attempt++)
            expect(await processes.restart("n1")).toMatchObject({ holds: false });
          expect(processes.state("n1")).toBe("down");
          expect(stage.cluster.incidents()).toEqual([]);
        }),
    );

    test("with the bound none can truncate a file undetected", async () => {
      const session = await saved();
      const { processes } = stage.cluster;
      expectToHold(await corrupt({ kind: "truncate", bound: "none", seed: 7 }));
      expect([processes.state("n1"), processes.isCorrupted("n1")]).toEqual(["down", false]);
      expectToHold(await processes.restart("n1"));
      const { log, term } = (await recovered(session, "n1")) as Record<string, Json>;
      expect([[], [1], [1, 2], [1, 2, 3]]).toContainEqual(log);
      expect([[], [7]]).toContainEqual(term);
    });

    test("with the bound none can wipe the disk, and the node starts empty", async () => {
      const session = await saved();
      const { processes } = stage.cluster;
      expectToHold(await corrupt({ kind: "wipe", bound: "none", seed: 7 }));
      expect([processes.state("n1"), processes.isCorrupted("n1")]).toEqual(["down", false]);
      expectToHold(await processes.restart("n1"));
      const files = Object.values((await recovered(session, "n1")) as Record<string, Json>);
      expect(files.flat()).toEqual([]);
      await session.call("n1", { type: "save", file: "log", record: 4 }, PATIENT_MS);
      expectToHold(await processes.kill("n1"));
      expectToHold(await processes.restart("n1"));
      expect(await recovered(session, "n1")).toMatchObject({ log: [4] });
    });

    test("leaves the node running if there is nothing to corrupt", async () => {
      await start(["n1"]);
      const { processes } = stage.cluster;
      const corruption = { kind: "bit-flip", bound: "found-out", seed: 7 } as const;
      expect(await corrupt(corruption)).toBeNull();
      expect([processes.state("n1"), processes.isCorrupted("n1")]).toEqual(["running", false]);
    });
  });

  describe.skipIf(skip.includes("disk-full"))("a full disk", () => {
    test("crashes a node that writes, and healing restarts it", async () => {
      const session = await start(["n1"]);
      const { processes, nodeFaults } = stage.cluster;
      await session.call("n1", { type: "save", file: "log", record: 1 }, PATIENT_MS);
      expectToHold(await nodeFaults.inject("n1", { kind: "disk-full" }));
      expect((await session.call("n1", { type: "echo" }, PATIENT_MS)).type).toBe("echo_ok");
      // Larger than the free space in the file's last block.
      const record = "x".repeat(1_000_000);
      const save = session.call("n1", { type: "save", file: "log", record }, PATIENT_MS);
      await expect(save).rejects.toBeInstanceOf(CallTimeout);
      await eventually(() => stage.cluster.incidents().length > 0);
      expect(stage.cluster.incidents()).toMatchObject([{ node: "n1", cause: "disk-full" }]);
      expect(processes.state("n1")).toBe("down");

      expectToHold(await nodeFaults.heal("n1", "disk-full"));
      expect(processes.state("n1")).toBe("running");
      expect(await recovered(session, "n1")).toEqual({ log: [1] });
      await session.call("n1", { type: "save", file: "log", record: 2 }, PATIENT_MS);
      expect(stage.cluster.incidents()).toHaveLength(1);
    });

    test("stays full across a restart, and does not affect a node that does not write", async () => {
      const session = await start(["n1"]);
      const { processes, nodeFaults } = stage.cluster;
      expectToHold(await nodeFaults.inject("n1", { kind: "disk-full" }));
      await processes.kill("n1");
      expectToHold(await processes.restart("n1"));
      const record = "x".repeat(1_000_000);
      const save = session.call("n1", { type: "save", file: "log", record }, PATIENT_MS);
      await expect(save).rejects.toBeInstanceOf(CallTimeout);
      await eventually(() => stage.cluster.incidents().length > 0);
      // After an explicit kill, healing must not restart the node.
      await processes.kill("n1");
      expectToHold(await nodeFaults.heal("n1", "disk-full"));
      expect(processes.state("n1")).toBe("down");
      expectToHold(await processes.restart("n1"));
      expectToHold(await nodeFaults.heal("n1", "disk-full"));
      await session.call("n1", { type: "save", file: "log", record: 2 }, PATIENT_MS);
    });
  });
}
