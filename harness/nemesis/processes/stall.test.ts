import { expect, test } from "vitest";
import { createRealClock } from "../../core/time/real-clock.ts";
import { stallDisks } from "./stall.ts";

/** The number of syncs that each disk completes before it stalls. n3 is down. */
async function syncsLeft(durationMs) {
  const left = {};
  const processes = {
    state: (node) => (node === "n3" ? "down" : "running"),
    stallDisk: async (node, syncs) => {
      left[node] = syncs;
      return { holds: true };
    },
  };
  await stallDisks({ processes }, createRealClock(), ["n1", "n2", "n3"], durationMs);
  return left;
}

test("disks of running nodes stall at different syncs, covering each of the next four over several crashes", async () => {
  const crashes = await Promise.all([1, 2, 3, 4].map(syncsLeft));
  expect(crashes.map(({ n1 }) => n1).sort()).toEqual([0, 1, 2, 3]);
  for (const { n1, n2, n3 } of crashes) {
    expect(n2).not.toBe(n1);
    expect(n3).toBeUndefined();
  }
});
