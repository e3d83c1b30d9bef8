import { expect, test } from "vitest";
import { ThreadTable } from "../../generator/context.ts";
import { delay, emitEach } from "../../generator/index.ts";
import { TimerSlack } from "./timer-slack.ts";

test("an operation waits for the next tick, unless the run is awake when it is due", () => {
  const at = (ms) => new ThreadTable([0]).context(ms * 1e6);
  const reads = emitEach(() => ({ f: "read" }));
  const { rest } = new TimerSlack(delay(3, reads)).next(at(0));
  expect([1, 2, 4].map((ms) => rest.next(at(ms)).op.time / 1e6)).toEqual([10, 10, 4]);
});

test("a client works again even if its completion fell between two phases of the run", () => {
  const table = new ThreadTable([0]);
  table.occupy(0);
  const { kind, rest } = new TimerSlack(emitEach(() => ({ f: "read" }))).next(table.context(0));
  table.release(0);
  expect([kind, rest.next(table.context(1)).kind]).toEqual(["pending", "op"]);
});
