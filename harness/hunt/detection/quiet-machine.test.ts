import { expect, test } from "vitest";
import { untilQuiet } from "./quiet-machine.ts";

const printed: string[] = [];
const machine = (loads: number[]) => ({
  cores: 2,
  pollMs: 0,
  isOver: () => false,
  printStatus: (message: string) => printed.push(message),
  load: () => (loads.length > 1 ? (loads.shift() as number) : (loads[0] as number)),
});

test("waits for the load to drop, and prints why", async () => {
  await untilQuiet(machine([3.9]));
  expect(printed).toEqual([]);
  const loads = [9.25, 9.25, 5, 4.1, 3];
  await untilQuiet(machine(loads));
  expect(loads).toEqual([3]);
  expect(printed).toEqual([expect.stringMatching(/load is 9\.3.* above 4 /)]);
});

test("stops waiting on a busy machine when the measurement's budget runs out", async () => {
  let polls = 0;
  await untilQuiet({ ...machine([20]), isOver: () => ++polls > 3 });
  expect(polls).toBe(4);
});
