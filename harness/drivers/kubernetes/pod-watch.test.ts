import { expect, test } from "vitest";
import { PodWatch } from "./pod-watch.ts";
import { fakeKubectl, fakeList, fakePod } from "./testing/fake-kubectl.ts";

const namesIn = (watch) => watch.list().map(({ metadata }) => metadata.name);

test("reads every page, and starts over when the list expires between pages", async () => {
  const responses = [
    fakeList([fakePod("outdated")], { continue: "old" }),
    "Expired",
    fakeList([fakePod("a")], { continue: "next", resourceVersion: "7" }),
    fakeList([fakePod("b")], { resourceVersion: "7" }),
  ];
  const { kubectl, requests, watches } = fakeKubectl(() => responses.shift());
  const watch = new PodWatch(kubectl, "shop", "app in (a, b)");
  await watch.open();
  watch.close();
  expect(namesIn(watch)).toEqual(["a", "b"]);
  expect(requests.map(({ query }) => query.continue)).toEqual([
    undefined,
    "old",
    undefined,
    "next",
  ]);
  expect(watches[0].request.query).toMatchObject({
    resourceVersion: "7",
    labelSelector: "app in (a, b)",
  });
});

test.each([
  ["ends", (stream) => stream.end()],
  ["expires", (stream) => stream.emit({ type: "ERROR", object: { kind: "Status", code: 410 } })],
])("sees the changes that it missed when a watch %s, despite a failed list", async (_, end) => {
  const responses = [
    fakeList([fakePod("a")]),
    "TooManyRequests",
    fakeList([fakePod("c")], { resourceVersion: "9" }),
  ];
  const { kubectl, watches } = fakeKubectl(() => responses.shift());
  const watch = new PodWatch(kubectl, "shop", "");
  await watch.open();
  watches[0].emit({ type: "ADDED", object: fakePod("b") });
  watches[0].emit({ type: "DELETED", object: fakePod("a") });
  await expect.poll(() => namesIn(watch)).toEqual(["b"]);
  end(watches[0]);
  await expect.poll(() => watches.length).toBe(2);
  expect(namesIn(watch)).toEqual(["c"]);
  expect(watches[1].request.query.resourceVersion).toBe("9");
  const never = watch.until(() => undefined);
  watch.close();
  expect(await never).toBeUndefined();
});
