import { expect, test } from "vitest";
import { standby } from "./standby.ts";

test.each(["false", "faultline-no-such-program"])("%s has no result", async (file) => {
  expect(await standby(file, [])("input", /end/)).toBeNull();
});
