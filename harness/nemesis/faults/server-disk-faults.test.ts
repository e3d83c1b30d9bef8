import { expect, test } from "vitest";
import { checkAim } from "../aim/aim.ts";
import { faultText, listedFaultText, parseFaultList } from "../aim/fault-list.ts";
import { NodeHolds } from "../node-holds.ts";
import { nemesisOf } from "../packages.ts";
import { startValueOf } from "../policies/aimed.ts";
import { FakeCluster } from "../testing/fake-cluster.ts";
import { faultNamed } from "./registry.ts";

/** Injects an entry of a fault list once. */
async function inject(entry, { cluster = new FakeCluster(3), holds = new NodeHolds() } = {}) {
  const [aim] = parseFaultList(entry);
  const fault = faultNamed(aim.fault);
  checkAim(fault, aim, cluster);
  const value = startValueOf(fault, aim, aim.target, 0, { endNs: () => 0, failovers: null });
  return nemesisOf(fault, { cluster, holds, seed: 1 }).invoke(fault.start, value);
}

test.each([
  ["crash-point:target=n2:at=after-rename:nth=7", "crashed n2; n2: after call 7"],
  ["disk-error:target=n2:call=write", "n2: write fails with EIO"],
  [
    "disk-error:target=n2:call=read:count=1:during=start",
    "n2: read fails once with EIO during a restart",
  ],
  ["disk-slow:target=n2:latency=1.5s", "n2: each sync takes 1500 ms longer"],
])("%s takes its options, and its effect repeats it with another seed", async (entry, expected) => {
  const { description, effect, fault } = await inject(entry);
  expect(description).toBe(expected);
  expect(listedFaultText(parseFaultList(entry)[0])).toBe(entry);
  const context = { cluster: new FakeCluster(3), holds: new NodeHolds(), seed: 2 };
  const again = await nemesisOf(faultNamed(fault), context).invoke(faultNamed(fault).start, effect);
  expect(again).toMatchObject({ description, effect });
});

test("options can be given in code", () => {
  expect(faultText({ fault: "crash-point", at: "before-fsync", nth: 2 })).toBe(
    "crash-point:at=before-fsync:nth=2",
  );
});

test.each([
  ["crash-point:at=rename", "at cannot be 'rename'", "after-rename"],
  ["crash-point:nth=0", "nth cannot be '0'", "from 1 to"],
  ["disk-slow:latency=5", "latency cannot be '5'", "1ms"],
  ["disk-error:by=kill", "disk-error has no option 'by'", "call"],
  ["pause:at=after-fsync", "pause has no option 'at'", "Remove"],
])("rejects %s", async (entry, problem, hint) => {
  await expect(inject(entry)).rejects.toMatchObject({
    message: expect.stringContaining(problem),
    hint: expect.stringContaining(hint),
  });
});

test("a crash point that is not reached is skipped with the reason, and no other node is tried", async () => {
  const cluster = new FakeCluster(3);
  cluster.failures.empty = cluster.nodes;
  const record = await inject("crash-point:target=one", { cluster });
  expect(record).toMatchObject({ outcome: "skipped", gaps: [expect.stringContaining("no call")] });
  expect(record.effect).toBeUndefined();
});

test("a node has one tracer at a time, but can lose power while its disk is slow", async () => {
  const shared = { cluster: new FakeCluster(3), holds: new NodeHolds() };
  const outcomes = [];
  for (const fault of ["disk-slow", "disk-error", "crash-point", "power-loss"])
    outcomes.push((await inject(`${fault}:target=n1`, shared)).outcome);
  expect(outcomes).toEqual(["installed", "skipped", "skipped", "installed"]);
});

test("faults between clients and a node work while its disk is slow", async () => {
  const shared = { cluster: new FakeCluster(3), holds: new NodeHolds() };
  for (const fault of ["disk-slow", "lost-response", "late-request"])
    expect((await inject(`${fault}:target=n1`, shared)).outcome).toBe("installed");
});
