import { expect, test } from "vitest";
import { remove, send } from "./api.ts";
import { fakeKubectl } from "./testing/fake-kubectl.ts";

test("repeats a write that was throttled, but not one that was refused", async () => {
  const responses = ["TooManyRequests", { done: true }, "Forbidden"];
  const { kubectl, requests } = fakeKubectl(() => responses.shift());
  expect(await send(kubectl, "create", "/pods", {})).toEqual({ done: true });
  await expect(send(kubectl, "create", "/pods", {})).rejects.toMatchObject({ reason: "Forbidden" });
  expect(requests).toHaveLength(3);
});

test("does not delete a later pod with the same name", async () => {
  const { kubectl, requests } = fakeKubectl(() => "Conflict");
  await remove(kubectl, "/pods/kv-0", "first", 1);
  expect(requests).toMatchObject([{ body: { preconditions: { uid: "first" } } }]);
});
