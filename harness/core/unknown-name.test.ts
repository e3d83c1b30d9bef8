import { expect, test } from "vitest";
import { meant, unknownName } from "./unknown-name.ts";

test("suggests the closest name and lists all names", () => {
  const error = unknownName("fault", "partitoin", ["kill", "partition"]);
  expect(error.message).toBe("Unknown fault 'partitoin'");
  expect(error.hint).toBe("Did you mean 'partition'? Known: kill, partition.");
  expect(error.exitCode).toBe(254);
});

test("suggests the name that starts with the input", () => {
  const { hint } = unknownName("checker", "linear", ["ladder", "linearizable"]);
  expect(hint).toMatch(/^Did you mean 'linearizable'/);
});

test("suggests nothing if no name is close", () => {
  expect(unknownName("checker", "zzz", ["ladder", "pram"]).hint).toBe("Known: ladder, pram.");
  expect(meant("zzz", ["abd", "lww"])).toBeNull();
  expect(meant("snapshot", ["causal", "snapshot-isolation"])).toBe("snapshot-isolation");
});

test("says so when there is nothing to choose from", () => {
  expect(unknownName("bug", "x", []).hint).toBe("There is no bug to choose from here.");
});
