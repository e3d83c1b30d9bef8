import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Verification } from "../../../cluster/cluster.ts";
import { createDisks, type Disks } from "../storage/node-disk.ts";
import { newRun, startProgram, type TrialNode } from "../storage/testing/trial.ts";
import { dockerForTests } from "../testing/docker-for-tests.ts";
import { createFaultyClock, type FaultyClock } from "./faulty-clock.ts";

const MACHINE = process.arch === "arm64" ? "aarch64" : "x86_64";
const LIBRARY = `/usr/lib/${MACHINE}-linux-gnu/faketime/libfaketime.so.1`;

describe("clocks of containers", () => {
  const run = newRun("clocks");
  let disks: Disks;
  let program: TrialNode;
  let clock: FaultyClock;

  beforeAll(async () => {
    const docker = await dockerForTests();
    disks = await createDisks({ ...docker, ...run, nodes: ["n1"] });
    clock = createFaultyClock({
      file: disks.clockOf("n1"),
      library: LIBRARY,
      askRealtime: async () => (await times()).realtimeMs,
    });
    await clock.beforeStart();
    program = await startProgram(
      docker,
      run,
      // A sample counts only if the process was not descheduled between its readings of the two clocks.
      `setInterval(() => {
        const [before, realtime, after] = [performance.now(), Date.now(), performance.now()];
        if (after - before < 2) console.log(JSON.stringify([realtime, after]));
      }, 20)`,
      { env: clock.env, mounts: [clock.mount] },
    );
  });
  afterAll(async () => {
    await program?.remove();
    await disks?.destroy();
  });

  it("jumps and drift affect only the wall clock", async () => {
    const before = await times();
    expectHeld(await clock.skew({ offsetMs: 3_600_000, driftPpm: 0 }));
    const after = await times();
    const passedMs = after.monotonicMs - before.monotonicMs;
    expect((after.realtimeMs - before.realtimeMs - passedMs) / 3_600_000).toBeCloseTo(1, 3);

    expectHeld(await clock.skew({ offsetMs: 0, driftPpm: 200_000 }));
    const first = await times();
    let second = first;
    while (second.monotonicMs - first.monotonicMs < 1_000) second = await times();
    const rate = (second.realtimeMs - first.realtimeMs) / (second.monotonicMs - first.monotonicMs);
    expect(rate).toBeCloseTo(1.2, 1);

    expectHeld(await clock.reset());
    const { realtimeMs } = await times();
    expect(Math.abs(Math.round((Date.now() - realtimeMs) / 3_600_000))).toBe(0);
  });

  /** The times that the program printed last. A real node would respond to a request instead. */
  async function times(): Promise<{ realtimeMs: number; monotonicMs: number }> {
    const seen = (await program.lines(1)).length;
    const lines = await program.lines(seen + 1);
    const [realtimeMs, monotonicMs] = JSON.parse(lines.at(-1) ?? "[]");
    return { realtimeMs, monotonicMs };
  }
});

function expectHeld(proof: Verification): void {
  expect(proof, JSON.stringify(proof)).toMatchObject({ holds: true });
}
