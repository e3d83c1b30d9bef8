import { expect, test } from "vitest";
import { explainUnknownFlags } from "./unknown-flags.ts";

test.each([
  ["Unknown argument: time-limt", "Unknown argument: time-limt. Did you mean --time-limit?"],
  ["Unknown argument: seed", "Unknown argument: seed"],
  ["Unknown argument: something-else", "Unknown argument: something-else"],
  ["Unknown argument: fault", "Unknown argument: fault. Did you mean --faults?"],
  ["No command given", "No command given"],
])("%s", (printed, explained) => expect(explainUnknownFlags(printed)).toBe(explained));
