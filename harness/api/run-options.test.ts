import { expect, test } from "vitest";
import { defineSystem } from "./define-system.ts";
import { requestOf } from "./run-options.ts";

test("an option that there is not is refused, with the one that was meant", async () => {
  await expect(requestOf({ system: "raft-kv", timelimit: 3 })).rejects.toMatchObject({
    message: "Unknown option 'timelimit'",
    hint: expect.stringContaining("Did you mean 'timeLimit'?"),
  });
});

test("what a system tolerates counts where it claims no model, too", () => {
  const system = defineSystem({
    name: "ids",
    command: ["ids"],
    tolerates: ["pause"],
    client: class {},
  });
  expect(system.claimOf({})).toMatchObject({ models: null, tolerates: ["pause"] });
});
