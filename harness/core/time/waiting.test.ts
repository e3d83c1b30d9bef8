import { expect, test } from "vitest";
import { manualClock } from "../testing/manual-clock.ts";
import { sleep, withDeadline } from "./waiting.ts";

test("sleep ends after its duration or when its signal aborts", async () => {
  const clock = manualClock();
  const abort = new AbortController();
  const order: string[] = [];
  const short = sleep(clock, 10).then(() => order.push("short"));
  const long = sleep(clock, 1_000, abort.signal).then(() => order.push("aborted"));
  clock.advance(10);
  await short;
  abort.abort();
  await long;
  expect(order).toEqual(["short", "aborted"]);
});

test("withDeadline returns timely results, and ignores late results and rejections", async () => {
  const clock = manualClock();
  expect(await withDeadline(clock, 10, Promise.resolve("done"), () => "late")).toBe("done");
  let reject: (thrown: unknown) => void = () => {};
  const never = new Promise<string>((_, onReject) => {
    reject = onReject;
  });
  const result = withDeadline(clock, 10, never, () => "late");
  clock.advance(10);
  expect(await result).toBe("late");
  reject(new Error("too late to matter"));
});

test("a rejection in time is passed on", async () => {
  const work = Promise.reject(new Error("broken"));
  await expect(withDeadline(manualClock(), 10, work, () => "late")).rejects.toThrow("broken");
});
