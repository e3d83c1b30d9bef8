import { expect, test } from "vitest";
import { NodeHolds } from "./node-holds.ts";

test("a node held by one fault is unavailable to others until it is released", () => {
  const holds = new NodeHolds();
  expect(holds.mayTake("n1", "kill", [])).toBe(true);
  holds.take("n1", "kill");
  expect(holds.mayTake("n1", "power-loss", [])).toBe(false);
  expect(holds.mayTake("n2", "power-loss", [])).toBe(true);
  holds.release("n1", "kill");
  expect(holds.mayTake("n1", "power-loss", [])).toBe(true);
});

test("a fault may take its own nodes, and nodes of the faults that it overrides", () => {
  const holds = new NodeHolds();
  holds.take("n1", "pause");
  expect(holds.mayTake("n1", "pause", [])).toBe(true);
  expect(holds.mayTake("n1", "kill", ["pause"])).toBe(true);
  holds.take("n1", "kill");
  expect(holds.mayTake("n1", "pause", [])).toBe(false);
  expect(holds.mayTake("n1", "power-loss", ["pause"])).toBe(false);
});

test("no fault may take a recovering node", () => {
  const holds = new NodeHolds();
  holds.beginRecovery("n1", "pause");
  expect(holds.mayTake("n1", "kill", ["pause"])).toBe(false);
  expect(holds.mayTake("n1", "pause", [])).toBe(false);
  holds.beginRecovery("n1", "memory");
  holds.release("n1", "memory");
  expect(holds.mayTake("n1", "kill", ["pause"])).toBe(false);
  holds.release("n1", "pause");
  expect(holds.mayTake("n1", "kill", ["pause"])).toBe(true);
});
