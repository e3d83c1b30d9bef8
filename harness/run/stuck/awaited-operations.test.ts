import { expect, test } from "vitest";
import { AwaitedOperations } from "./awaited-operations.ts";

test("faults wait for the first preload, but not for its retry", () => {
  const awaited = new AwaitedOperations(["preload"]);
  awaited.onOp({ process: 0, type: "invoke", f: "preload", time: 0 });
  expect(awaited.holds(5e9)).toBe(true);
  awaited.onOp({ process: 0, type: "fail", f: "preload", time: 6e9 });
  awaited.onOp({ process: 0, type: "invoke", f: "preload", time: 6e9 });
  expect(awaited.holds(7e9)).toBe(false);
});
