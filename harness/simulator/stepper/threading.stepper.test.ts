import { expect, test } from "vitest";
import { runAlone } from "./probe.ts";
import { compileScenarios } from "./testing/scenarios.ts";

const project = compileScenarios("races");

test.each(["at_call", "at_clock_read"])("only stalls find the race %s, and it repeats", (name) => {
  const command = { command: ["./program", name, "."], env: {}, project };
  const run = (seed, stallsAnywhere) =>
    runAlone(command, seed, {}, { processors: 2, stallsAnywhere });
  for (const seed of [1, 2, 3])
    expect(run(seed, false).output).toBe("2 processors, 0 seats booked twice\n");
  const [first, second] = [run(1, true), run(1, true)];
  expect(first.output).toMatch(/^2 processors, [1-9]\d* seats booked twice\n$/);
  expect([second.output, second.hash]).toEqual([first.output, first.hash]);
});

test("a write to a file is stalled more often than another call", () => {
  const [atCall, atWrite] = ["at_call", "at_file_write"].map((name) => {
    const command = { command: ["./program", name, "."], env: {}, project };
    const run = (seed) =>
      runAlone(command, seed, {}, { processors: 1, stallsAnywhere: true }).output;
    return [1, 2, 3, 4].reduce((sum, seed) => sum + Number(/(\d+) seats/.exec(run(seed))[1]), 0);
  });
  expect(atWrite).toBeGreaterThan(2 * atCall);
});

test("every seed stalls at a new file, but not at its later writes", () => {
  const racesAt = (name) => {
    const command = { command: ["./program", name, "."], env: {}, project };
    const { output } = runAlone(command, 1, {}, { processors: 1, stallsAnywhere: false });
    return Number(/(\d+) seats/.exec(output)[1]);
  };
  expect(racesAt("at_creation")).toBeGreaterThan(10);
  expect(racesAt("at_first_write")).toBeGreaterThan(10);
  expect(racesAt("at_file_write")).toBeLessThanOrEqual(1);
});
