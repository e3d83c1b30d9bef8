import { expect, test } from "vitest";
import { deadlocked } from "./testing/stepped-project.ts";

test.each([
  ["java", "Server.java"],
  ["rust", "server.rs"],
])("the report of a deadlocked %s server has the blocked line", async (language, source) => {
  const { marked, place, stdout } = await deadlocked(language, source);
  expect(stdout).toMatch(new RegExp(`\\d+ threads wait for a lock in \\S*execute +${place}`));
  expect(marked).toContain(place);
});
