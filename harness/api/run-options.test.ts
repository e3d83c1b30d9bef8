import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { defineSystem } from "./define-system.ts";
import { run } from "./run.ts";
import { requestOf } from "./run-options.ts";

test("an unknown option is rejected with a suggestion", async () => {
  await expect(requestOf({ system: "raft-kv", timelimit: 3 })).rejects.toMatchObject({
    message: "Unknown option 'timelimit'",
    hint: expect.stringContaining("Did you mean 'timeLimit'?"),
  });
});

test("tolerates applies even if the system claims no model", () => {
  const system = defineSystem({
    name: "ids",
    command: ["ids"],
    tolerates: ["pause"],
    client: class {},
  });
  expect(system.claimOf({})).toMatchObject({ models: null, tolerates: ["pause"] });
});

test("a flag that has no effect in the library is rejected", async () => {
  await expect(requestOf({ system: "raft-kv", bug: ["stale-read"] })).rejects.toMatchObject({
    hint: "Use bugs.",
  });
});

test("testCount runs consecutive seeds, and checkDeterminism reports each", async () => {
  const out = mkdtempSync(join(tmpdir(), "faultline-runs-"));
  const lines = [];
  const { verdict } = await run({
    system: "raft-kv",
    on: "sim",
    nemesis: "none",
    timeLimit: 1,
    rate: 20,
    consistencyModels: ["sequential", "causal"],
    seed: 5,
    testCount: 2,
    checkDeterminism: true,
    out,
    log: (line) => lines.push(line),
  });
  expect(verdict).toMatchObject({ seed: 6, valid: true });
  expect(lines.filter((line) => line.startsWith("Deterministic"))).toHaveLength(2);
});

test("the earlier names of options still work, but not together with the current ones", async () => {
  const system = "raft-kv";
  const current = { faults: ["kill"], faultInterval: 2, unboundedCorruption: true };
  const earlier = { nemesis: ["kill"], nemesisInterval: 2, unboundedDamage: true };
  const { flags } = await requestOf({ system, ...current });
  expect(flags).toMatchObject({ ...current, faults: "kill" });
  expect((await requestOf({ system, ...earlier })).flags).toEqual(flags);
  await expect(requestOf({ system, ...current, ...earlier })).rejects.toThrow("are both set");
});

test("null is not a list of faults", async () => {
  await expect(requestOf({ system: "raft-kv", faults: null })).rejects.toThrow("Invalid fault");
});
