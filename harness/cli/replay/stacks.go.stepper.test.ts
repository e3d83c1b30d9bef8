import { expect, test } from "vitest";
import { deadlocked } from "./testing/stepped-project.ts";

test("the report of a deadlocked Go server has the line at which its goroutines wait", async () => {
  const { marked, place, stdout } = await deadlocked("go", "server.go");
  expect(stdout).toMatch(new RegExp(`\\d+ goroutines wait for a lock in main.execute +${place}`));
  expect(marked).toContain(place);
});
