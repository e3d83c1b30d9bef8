import { expect, it } from "vitest";
import { History } from "../core/history/history.ts";
import { ladder } from "./consistency/ladder/ladder.ts";
import { checkWithinLimits } from "./limits.ts";
import { manySessions } from "./testing/hard-histories.ts";

const registers = (count) =>
  new History(manySessions(count).map((line, index) => ({ ...line, index, time: index })));

it("a checker that never returns is interrupted", async () => {
  const check = async () => {
    for (;;);
  };
  const budget = { timeoutMs: 1, memoryMb: 64 };
  const result = await checkWithinLimits({ name: "endless", check }, registers(2_000), budget);
  expect(result).toMatchObject({ valid: "unknown", reason: expect.stringContaining("timed out") });
});

it("the ladder leaves a model undecided at the timeout, and still lists the others", async () => {
  const budget = { timeoutMs: 100, memoryMb: 64 };
  const { details, valid } = await ladder({ claimed: ["pram"] }).check(registers(150_000), budget);
  expect(valid).toBe("unknown");
  expect(details.rungs).toContainEqual(
    expect.objectContaining({ model: "pram", holds: "unknown" }),
  );
}, 60_000);
