import { expect, test } from "vitest";
import { NS_PER_MS } from "../ids.ts";
import { manualClock } from "../testing/manual-clock.ts";
import { Alarm } from "./alarm.ts";

/** Deadlines in ms, and the times at which the alarm rang for them. */
function watched(...deadlinesMs: readonly number[]) {
  const clock = manualClock();
  const rings: number[] = [];
  let open = deadlinesMs.map((ms) => ms * NS_PER_MS);
  const alarm = new Alarm(clock, (now) => {
    rings.push(now / NS_PER_MS);
    open = open.filter((deadline) => deadline > now);
    return open.length === 0 ? null : Math.min(...open);
  });
  return { alarm, clock, open, rings };
}

test("tutorial: one timer rings for each deadline in turn, and then no more", () => {
  const { alarm, clock, open, rings } = watched(30, 10, 20);
  for (const deadline of open) alarm.setFor(deadline);
  for (let ms = 0; ms < 50; ms++) clock.advance(1);
  expect(rings).toEqual([10, 20, 30]);
});

test("a later deadline does not reset the timer, and an earlier one does", () => {
  const { alarm, clock, rings } = watched();
  alarm.setFor(20 * NS_PER_MS);
  alarm.setFor(40 * NS_PER_MS);
  alarm.setFor(10 * NS_PER_MS);
  clock.advance(10);
  expect(rings).toEqual([10]);
  clock.advance(40);
  expect(rings).toEqual([10]);
});

test("a cleared alarm does not fire until it is set again", () => {
  const { alarm, clock, rings } = watched();
  alarm.setFor(10 * NS_PER_MS);
  alarm.clear();
  clock.advance(20);
  expect(rings).toEqual([]);
  alarm.setFor(30 * NS_PER_MS);
  clock.advance(10);
  expect(rings).toEqual([30]);
});
