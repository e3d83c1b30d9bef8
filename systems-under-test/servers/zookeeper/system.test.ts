import { expect, test } from "vitest";
import { zookeeper } from "./system.ts";

test("the heap holds two copies of a long commit log of 20 kB values", () => {
  const command = zookeeper.definition.command({ settings: { "commit-log-count": "20000" } });
  expect(Number(/-Xmx(\d+)m/.exec(command.join(" "))[1])).toBeGreaterThan(800);
  expect(command).toContain("-XX:+ExitOnOutOfMemoryError");
});
