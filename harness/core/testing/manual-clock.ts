import { NS_PER_MS } from "../ids.ts";
import type { Clock } from "../time/clock.ts";

/** A clock that moves only when `advance` is called. */
export function manualClock(): Clock & { advance(ms: number): void } {
  let time = 0;
  let timers: { at: number; run: () => void }[] = [];
  return {
    now: () => time,
    schedule(at, run) {
      const timer = { at, run };
      timers.push(timer);
      return () => {
        timers = timers.filter((other) => other !== timer);
      };
    },
    advance(ms) {
      time += ms * NS_PER_MS;
      const due = timers.filter(({ at }) => at <= time);
      timers = timers.filter(({ at }) => at > time);
      for (const { run } of due) run();
    },
  };
}
