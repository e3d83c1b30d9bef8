import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { expect, test } from "vitest";
import { NO_SKEW } from "../../../node/skewed-clock.ts";
import { setSkew, skewOf } from "./clock-skew.ts";

/** Programs that repeatedly print their wall clock and monotonic clock in milliseconds. */
const PROGRAMS = {
  "Node.js": ["node", "-e", "setInterval(() => console.log(Date.now(), performance.now()), 5)"],
  perl: [
    "perl",
    "-MTime::HiRes=time,clock_gettime,CLOCK_MONOTONIC,sleep",
    "-e",
    "$| = 1; while (1) { printf qq(%f %f\\n), 1e3 * time, 1e3 * clock_gettime(CLOCK_MONOTONIC); sleep 0.005 }",
  ],
};

test.each(Object.entries(PROGRAMS))(
  "tutorial: skews and resets the clock of a running program: %s",
  async (_, [file, ...args]) => {
    const program = spawn(file, args, { stdio: ["ignore", "pipe", "inherit"] });
    const lines = createInterface(program.stdout);
    /** Reads the program's clocks and compares them with this process's. */
    const look = async () => {
      await once(lines, "line");
      const [line] = await once(lines, "line");
      const [wallMs, monotonicMs] = line.split(" ").map(Number);
      return { aheadMs: wallMs - Date.now(), monotonicMs, atMs: performance.now() };
    };
    try {
      const before = await look();
      expect(Math.abs(before.aheadMs)).toBeLessThan(1_000);
      setSkew(program.pid, { offsetMs: 3_600_000, driftPpm: 0 });
      expect(skewOf(program.pid)).toEqual({ offsetMs: 3_600_000, driftPpm: 0 });
      const ahead = await look();
      expect(Math.abs(ahead.aheadMs - 3_600_000)).toBeLessThan(1_000);
      setSkew(program.pid, { offsetMs: -60_000, driftPpm: -500_000 });
      const behind = await look();
      await new Promise((resolve) => setTimeout(resolve, 1_000));
      const later = await look();
      const lostMs = behind.aheadMs - later.aheadMs;
      expect(lostMs / (later.atMs - behind.atMs)).toBeCloseTo(0.5, 1);
      expect(Math.abs(skewOf(program.pid).offsetMs - later.aheadMs)).toBeLessThan(1_000);
      setSkew(program.pid, NO_SKEW);
      const after = await look();
      expect(Math.abs(after.aheadMs)).toBeLessThan(1_000);
      const passedMs = after.monotonicMs - before.monotonicMs;
      expect(Math.abs(passedMs - (after.atMs - before.atMs))).toBeLessThan(1_000);
    } finally {
      program.kill();
    }
  },
);

test("throws for a process that does not exist", () => {
  expect(() => setSkew(2 ** 30, NO_SKEW)).toThrow("ENOENT");
});
