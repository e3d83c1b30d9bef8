import { expect, test } from "vitest";
import { delay, emit, repeat } from "./index.ts";
import { perfect } from "./testing/simulate.ts";
import { timeLimitOnceOk } from "./time-limit-once-ok.ts";

test("tutorial: the time limit starts only when an operation succeeds", () => {
  const reads = timeLimitOnceOk(20, delay(10, repeat(emit({ f: "read" }))));
  const until = (count: number) => (_: unknown, n: number) =>
    ({ type: n < count ? "fail" : "ok" }) as const;
  for (const refused of [0, 5, 50])
    expect(perfect(reads, { threads: [0], outcome: until(refused) })).toHaveLength(refused + 3);
});
