import { expect, test } from "vitest";
import { isStepBlocked } from "./step-state.ts";

const entry = (fault, afterMs, kind) => ({ step: { fault, afterMs }, status: { kind } });

test("a partition that follows a pause waits until the pause is active", () => {
  const cut = entry("partition", 50, "due");
  expect(isStepBlocked([entry("pause", 0, "starting"), cut], 1)).toBe(true);
  expect(isStepBlocked([entry("pause", 0, "active"), cut], 1)).toBe(false);
  expect(isStepBlocked([entry("pause", 50, "starting"), cut], 1)).toBe(false);
});

test("a second step of the same fault type waits for the first to finish", () => {
  const second = entry("kill", 300, "due");
  expect(isStepBlocked([entry("kill", 0, "stopping"), second], 1)).toBe(true);
  expect(isStepBlocked([entry("kill", 0, "over"), second], 1)).toBe(false);
});

test("a crash waits while a packet fault is healing, because no node would be eligible", () => {
  const crash = entry("power-loss", 500, "due");
  expect(isStepBlocked([crash, entry("packet", 0, "stopping")], 0)).toBe(true);
  expect(isStepBlocked([crash, entry("packet", 0, "active")], 0)).toBe(false);
});

test("a packet fault that follows a crash waits until the nodes are back", () => {
  const slow = entry("packet", 450, "due");
  expect(isStepBlocked([entry("kill", 200, "stopping"), slow], 1)).toBe(true);
  expect(isStepBlocked([entry("kill", 200, "over"), slow], 1)).toBe(false);
  expect(isStepBlocked([entry("kill", 600, "due"), slow], 1)).toBe(false);
});
