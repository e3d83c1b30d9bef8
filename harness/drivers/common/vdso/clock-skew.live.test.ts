import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { expect, test } from "vitest";
import { NO_SKEW } from "../../../node/skewed-clock.ts";
import { setSkew, skewOf } from "./clock-skew.ts";

const DAY_MS = 86_400_000;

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
    /** The program's clocks. The first line may have been written before the latest change. */
    const look = async () => {
      await once(lines, "line");
      const [line] = await once(lines, "line");
      const [wallMs, monotonicMs] = line.split(" ").map(Number);
      // Whole days make the comparison independent of how late the line is read.
      return { daysAhead: Math.round((wallMs - Date.now()) / DAY_MS) + 0, wallMs, monotonicMs };
    };
    try {
      const before = await look();
      expect(before.daysAhead).toBe(0);
      setSkew(program.pid, { offsetMs: DAY_MS, driftPpm: 0 });
      expect(skewOf(program.pid)).toEqual({ offsetMs: DAY_MS, driftPpm: 0 });
      await expect.poll(async () => (await look()).daysAhead).toBe(1);
      setSkew(program.pid, { offsetMs: -DAY_MS, driftPpm: -500_000 });
      await expect.poll(async () => (await look()).daysAhead).toBe(-1);
      const behind = await look();
      const rate = async () => {
        const { monotonicMs, wallMs } = await look();
        return (wallMs - behind.wallMs) / (monotonicMs - behind.monotonicMs);
      };
      await expect.poll(rate).toBeCloseTo(0.5, 1);
      setSkew(program.pid, { offsetMs: 2 * DAY_MS, driftPpm: 0 });
      await expect.poll(async () => (await look()).daysAhead).toBe(2);
      expect(Math.round(((await look()).monotonicMs - before.monotonicMs) / DAY_MS)).toBe(0);
      setSkew(program.pid, NO_SKEW);
      await expect.poll(async () => (await look()).daysAhead).toBe(0);
    } finally {
      program.kill();
    }
  },
);

test("throws for a process that does not exist", () => {
  expect(() => setSkew(2 ** 30, NO_SKEW)).toThrow("ENOENT");
});
