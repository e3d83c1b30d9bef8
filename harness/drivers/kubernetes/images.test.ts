import { expect, test } from "vitest";
import { assertArchitecture } from "./images.ts";
import { fakeKubectl, fakeList } from "./testing/fake-kubectl.ts";

const machines = (...architectures) =>
  fakeKubectl(() =>
    fakeList(
      architectures.map((architecture, at) => ({
        metadata: { name: `m${at}` },
        status: { nodeInfo: { architecture } },
      })),
    ),
  ).kubectl;

test("new pods need one machine of the image's architecture", async () => {
  await assertArchitecture(machines("amd64", "arm64"), "arm64");
  await expect(assertArchitecture(machines("amd64"), "arm64")).rejects.toThrow(
    "is for arm64, but the cluster's machine m0 is amd64",
  );
});

test("existing pods need it on each of their machines", async () => {
  const kubectl = machines("amd64", "arm64");
  await assertArchitecture(kubectl, "amd64", ["m0"]);
  await expect(assertArchitecture(kubectl, "amd64", ["m0", "m1"])).rejects.toThrow("m1 is arm64");
});

test("the permission to list machines is optional", async () => {
  const { kubectl } = fakeKubectl(() => "Forbidden");
  await expect(assertArchitecture(kubectl, "amd64")).resolves.toBeUndefined();
});
