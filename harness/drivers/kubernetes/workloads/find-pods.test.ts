import { expect, test } from "vitest";
import { podSchema } from "../pod.ts";
import { fakePod } from "../testing/fake-kubectl.ts";
import { assignPods } from "./find-pods.ts";

function assign(nodes, pods, roles = { kv: "app=kv" }) {
  const parsed = pods.map((pod) => podSchema.parse(pod));
  const assigned = assignPods({ context: "c", namespace: "shop", roles }, nodes, () => parsed);
  return [...assigned].map(([node, pod]) => `${node}=${pod.metadata.name}`);
}

test("assigns pods in numeric order, and ignores those that are ending", () => {
  const deleted = fakePod("kv-1", { metadata: { deletionTimestamp: "2026-01-01T00:00:00Z" } });
  const evicted = fakePod("kv-0", { status: { phase: "Failed" } });
  const pods = [fakePod("kv-10"), deleted, evicted, fakePod("kv-2")];
  expect(assign(["kv1", "kv2"], pods)).toEqual(["kv1=kv-2", "kv2=kv-10"]);
});

test.each([
  [[], "No pod"],
  [[fakePod("a"), fakePod("b")], "count: 1"],
  [[fakePod("a", { spec: { hostNetwork: true } })], "hostNetwork"],
  [[fakePod("a", { status: { podIPs: [{ ip: "fd00::1" }] } })], "IPv4"],
])("refuses pods that it cannot test safely: %#", (pods, why) => {
  expect(() => assign(["kv1"], pods)).toThrow(why);
});

test("refuses a pod that two roles select", () => {
  const roles = { kv: "app=kv", db: "app" };
  expect(() => assign(["kv1", "db1"], [fakePod("a")], roles)).toThrow("also the node kv1");
});
