import { expect, test } from "vitest";
import { UsageError } from "../core/errors.ts";
import { explainSpacedFaults, explainUnknownFlags } from "./unknown-flags.ts";

test.each([
  ["Unknown argument: time-limt", "Unknown argument: time-limt. Did you mean --time-limit?"],
  ["Unknown argument: seed", "Unknown argument: seed"],
  ["Unknown argument: something-else", "Unknown argument: something-else"],
  ["Unknown argument: fault", "Unknown argument: fault. Did you mean --faults?"],
  ["Unknown argument: duration", "Unknown argument: duration. Did you mean --time-limit?"],
  ["No command given", "No command given"],
])("%s", (printed, explained) => {
  expect(explainUnknownFlags(printed, ["time-limit", "faults", "seed"])).toBe(explained);
});

test.each([
  ["run raft-kv --faults partition kill --seed 1", "partition,kill"],
  [
    "hunt --faults=pause, kill:target=n1 leader-transfer raft-kv",
    "pause,kill:target=n1,leader-transfer",
  ],
  ["run --faults kill raft-kv surplus", null],
])("spaces between faults: %s", (line, corrected) => {
  const { hint } = explainSpacedFaults(new UsageError("Unknown argument: x"), line.split(" "));
  expect(hint).toBe(corrected ? `Did you mean --faults ${corrected}?` : undefined);
});
