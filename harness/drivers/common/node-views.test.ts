import { expect, onTestFinished, test, vi } from "vitest";
import { NS_PER_MS } from "../../core/ids.ts";
import { sleep } from "../../core/time/waiting.ts";
import { NodeViews } from "./node-views.ts";

const clock = {
  now: () => Date.now() * NS_PER_MS,
  schedule(at, action) {
    const timer = setTimeout(action, at / NS_PER_MS - Date.now());
    return () => clearTimeout(timer);
  },
};

test("waits longer for a node only after a slow response", async () => {
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers());
  const views = new NodeViews(clock);
  const reply = { type: "faultline.inspect_ok", view: { role: "leader", leader: true } };
  const found = [];
  for (const tookMs of [900, 900, 10, 900]) {
    const view = views.ask({ call: () => sleep(clock, tookMs).then(() => reply) }, "n1");
    await vi.runAllTimersAsync();
    found.push((await view) !== null);
  }
  expect(found).toEqual([false, true, true, false]);
});

test("only queries that are made together share a request", async () => {
  const views = new NodeViews(clock);
  const control = { call: vi.fn(async () => ({})) };
  await Promise.all(["n1", "n1", "n2"].map((node) => views.ask(control, node)));
  await views.ask(control, "n1");
  expect(control.call.mock.calls.map(([node]) => node)).toEqual(["n1", "n2", "n1"]);
});
