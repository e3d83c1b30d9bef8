import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { run, tasks } from "./index.ts";
import { shop } from "./testing/shop.ts";

const out = mkdtempSync(join(tmpdir(), "faultline-mock-"));
afterAll(() => rmSync(out, { recursive: true }));

const charges = tasks({
  effects: "payments",
  idOf: ({ form }) => form["metadata[order]"],
  delivery: "exactly-once",
  watchFor: 0,
});

// The seed decides which calls the mock fails, whatever the timing.
test.each([
  ["", true],
  ["new-key", false],
])(
  "a mock on real processes records calls and injects its faults: bug '%s'",
  async (bug, valid) => {
    const { verdict } = await run({
      system: shop(charges, { bug }),
      seed: 1,
      timeLimit: 3,
      nemesis: "none",
      out,
    });
    expect(verdict.checkers.tasks.valid).toBe(valid);
  },
);
