import { expect, test } from "vitest";
import { defineSystem } from "./define-system.ts";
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
