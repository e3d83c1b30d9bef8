import fc from "fast-check";
import { expect, test } from "vitest";
import { History } from "../../../core/history/history.ts";
import { ladderIn } from "../../../core/verdicts/ladder.ts";
import { checkSteps, fail, info, ok } from "../../linearizability/testing/steps.ts";
import { BUDGET } from "../../testing/histories.ts";
import { modelChecker } from "../register-history/model-checker.ts";
import { withoutNilReads } from "../register-history/nil-reads.ts";
import { regular } from "../regular/regular.ts";
import { ladder } from "./ladder.ts";

const write = (value) => ["write", value, ok(value)];
const read = (value) => ["read", null, ok(value)];
const remove = (ending = ok(null)) => ["delete", null, ending];

test.each([
  ["a deleted key reads as nil", true, null, [write(1), remove(), read(null)]],
  ["a deleted value comes back", false, null, [write(1), remove(), read(1)]],
  ["a delete that timed out may apply", true, null, [write(1), remove(info), read(1), read(null)]],
  ["a failed delete does not apply", false, null, [write(1), remove(fail("no")), read(null)]],
  ["a cas finds nil", true, null, [write(1), remove(), ["cas", [null, 2], ok([null, 2])], read(2)]],
  ["a key that started at 0 reads as nil", true, 0, [read(0), remove(), read(null)]],
  ["a missing key reads as 0", true, 0, [write(1), remove(), read(0)]],
  ["a deleted initial value comes back", false, 0, [remove(), read(null), read(0)]],
])("register: %s", async (_, valid, initial, steps) => {
  expect((await checkSteps("cas-register", steps, initial)).valid).toBe(valid);
});

test("an explanation calls a delete by its name", async () => {
  const { reason } = await checkSteps("register", [write(1), remove(), read(1), read(null)], 0);
  expect(reason).toContain(
    "but delete (line 3), which deleted the value, completed before read (line 5)",
  );
});

test.each([
  [null, true],
  ["", true],
  ["a", false],
])("kv: a get of %j after a delete", async (value, valid) => {
  const steps = [["put", "a", ok("a")], remove(), ["get", null, ok(value)]];
  expect((await checkSteps("kv", steps)).valid).toBe(valid);
});

/** Operations `[process, step, key]` that run one after the other. */
const historyOf = (operations) =>
  new History(
    operations
      .flatMap(([process, [f, value, ending], key = "x"]) => [
        { process, f, key, value, type: "invoke" },
        { process, f, key, value, ...ending },
      ])
      .map((op, index) => ({ ...op, index, time: index * 1e10 })),
  );
const inOneSession = (...steps) => historyOf(steps.map((step) => [0, step]));

async function rungsOf(history) {
  const { details } = await ladder({ claimed: [] }).check(history, BUDGET);
  return Object.fromEntries(ladderIn(details).rungs.map(({ holds, model }) => [model, holds]));
}

test("reads of a missing key do not hide that a deleted value came back", async () => {
  const good = [read(null), write(1), remove(), read(null)];
  const alone = modelChecker("regular", regular, null);
  expect((await rungsOf(inOneSession(...good)))["read-your-writes"]).toBe(true);
  expect((await alone.check(inOneSession(...good), BUDGET)).valid).toBe(true);

  const bad = inOneSession(...good, read(1));
  expect((await rungsOf(bad))["read-your-writes"]).toBe(false);
  expect((await alone.check(bad, BUDGET)).reason).toContain("session 0 deleted x (line 5)");
});

test("a read of nil is checked in a history with deletes, whatever the initial value", () => {
  const history = inOneSession(remove(), read(null));
  expect(withoutNilReads(history, 0)).toBe(history);
});

test("replicas that lag behind one log of writes and deletes never violate sequential consistency", async () => {
  const drawn = fc.record({
    process: fc.nat(2),
    key: fc.nat(1),
    f: fc.constantFrom("read", "read", "write", "delete"),
    catchUp: fc.nat(2),
    timesOut: fc.constantFrom(false, false, false, true),
  });
  let staleCount = 0;
  await fc.assert(
    fc.asyncProperty(fc.array(drawn, { minLength: 6, maxLength: 14 }), async (all) => {
      const log = [{}];
      const applied = [0, 0, 0];
      const operations = all.map(({ catchUp, f, key, process, timesOut }) => {
        if (f === "read") {
          applied[process] = Math.min(applied[process] + catchUp, log.length - 1);
          return [process, read(log[applied[process]][key] ?? null), key];
        }
        const value = f === "write" ? log.length : null;
        applied[process] = log.push({ ...log.at(-1), [key]: value }) - 1;
        return [process, [f, value, timesOut ? info : ok(value)], key];
      });
      const { linearizable, regular, safe, convergence, ...others } = await rungsOf(
        historyOf(operations),
      );
      if (linearizable === false) staleCount++;
      expect(Object.values({ ...others, "no-lost-writes": null })).not.toContain(false);
    }),
    { numRuns: 300, seed: 1 },
  );
  expect(staleCount).toBeGreaterThan(20);
});
