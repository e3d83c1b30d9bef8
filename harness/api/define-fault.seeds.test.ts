import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { defineFault } from "./define-fault.ts";
import { run } from "./run.ts";
import { forgetful, ids, put } from "./testing/forgetful-ids.ts";

const out = mkdtempSync(join(tmpdir(), "faultline-own-fault-"));
afterAll(() => rmSync(out, { recursive: true }));

const options = {
  system: ids,
  workload: "unique-ids",
  on: "sim",
  seed: 1,
  rate: 20,
  timeLimit: 5,
  out,
};

test("a custom fault is injected and healed alongside others, and its effect is found", async () => {
  const { valid, verdict } = await run({ ...options, nemesis: ["pause", forgetful] });
  expect(valid).toBe(false);
  const { healed, installed, verified } = verdict.nemesis.forgetful;
  expect(installed).toBeGreaterThan(0);
  expect([healed, verified]).toEqual([installed, installed]);
});

test("a fault that never takes effect makes the run inconclusive", async () => {
  const ineffective = defineFault({ ...forgetful, name: "ineffective", inject: () => {} });
  const { reason, valid } = await run({ ...options, timeLimit: 3, nemesis: [ineffective] });
  expect(valid).toBe("unknown");
  expect(reason).toContain("ineffective");
});

test.each([
  ["while-active", true],
  ["never", false],
  [undefined, "unknown"],
])("with explainsCrashes %s, a panic during a fault has the result %s", async (explains, valid) => {
  const inject = (node) => put("/forgetful")(node).then(() => put("/panic")(node));
  const panics = defineFault({ ...forgetful, inject, explainsCrashes: explains });
  const { verdict } = await run({ ...options, timeLimit: 3, nemesis: [panics] });
  expect(verdict.checkers.logs.valid).toBe(valid);
});

test("built-in and invalid names are rejected", () => {
  expect(() => defineFault({ ...forgetful, name: "kill" })).toThrow("name of a built-in fault");
  expect(() => defineFault({ ...forgetful, name: "Slow it" })).toThrow(
    "Invalid fault name 'Slow it'",
  );
});

test("an invalid explainsCrashes is rejected", () => {
  expect(() => defineFault({ ...forgetful, explainsCrashes: true })).toThrow(
    "invalid explainsCrashes: true",
  );
});
