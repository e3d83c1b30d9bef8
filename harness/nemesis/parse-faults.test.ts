import { expect, test } from "vitest";
import type { Capabilities } from "../cluster/cluster.ts";
import { UsageError } from "../core/errors.ts";
import { CLIENT_FAULTS, isClientFault } from "../core/faults/fault-types.ts";
import { FAULT_NAMES } from "../core/faults/faults.ts";
import { DEFAULT_FAULTS, parseFaults } from "./parse-faults.ts";

const ABLE = Object.fromEntries(FAULT_NAMES.map((fault) => [fault, null])) as Capabilities;

const usageErrorOf = (act: () => unknown): UsageError => {
  try {
    act();
  } catch (thrown) {
    if (thrown instanceof UsageError) return thrown;
  }
  throw new Error("no usage error");
};

test("faults are named one by one, or with all or none; order and repetition do not matter", () => {
  expect(parseFaults(" pause,partition,pause")).toEqual({
    faults: ["partition", "pause"],
    skipped: [],
  });
  expect(parseFaults("none").faults).toEqual([]);
  expect(parseFaults("all").faults).toEqual(FAULT_NAMES.filter((it) => !isClientFault(it)));
  expect(parseFaults(DEFAULT_FAULTS.join()).faults).toEqual(DEFAULT_FAULTS);
});

test("all means the faults that the driver supports and the system tolerates; the rest are reported", () => {
  const parsed = parseFaults("all", {
    capabilities: { ...ABLE, cpu: "needs cgroups", corruption: "no files" },
    tolerated: FAULT_NAMES.filter((fault) => fault !== "corruption" && fault !== "clock"),
  });
  expect(parsed.skipped).toEqual([
    { fault: "corruption", why: "no files" },
    { fault: "cpu", why: "needs cgroups" },
    { fault: "clock", why: "the system does not claim to tolerate it" },
    ...CLIENT_FAULTS.map((fault) => ({ fault, why: expect.stringContaining("name it") })),
  ]);
  expect(parsed.faults).toHaveLength(FAULT_NAMES.length - 5);
});

test("a fault given by name must be supported, but need not be tolerated", () => {
  const limits = { capabilities: { ...ABLE, cpu: "needs cgroups" }, tolerated: [] };
  expect(parseFaults("corruption,kill", limits)).toEqual({
    faults: ["kill", "corruption"],
    skipped: [],
  });
  const error = usageErrorOf(() => parseFaults("kill,cpu", limits));
  expect(error.message).toBe("The fault 'cpu' is not supported here: needs cgroups");
  expect(error.hint).toContain("faultline doctor");
});

test("an unknown fault is rejected with the closest match and the list", () => {
  const error = usageErrorOf(() => parseFaults("kill,partiton"));
  expect(error.message).toBe("Unknown fault 'partiton'");
  expect(error.hint).toBe(
    `Did you mean 'partition'? Known: ${FAULT_NAMES.join(", ").replace("hand-over", "leader-transfer")}, all, none.`,
  );
  expect(usageErrorOf(() => parseFaults("")).message).toBe(
    "Invalid list of faults '': it is empty",
  );
  expect(usageErrorOf(() => parseFaults("all,kill")).message).toBe(
    "'all,kill': all and none cannot be combined with other faults",
  );
});

test.each([
  ["kill,", "'kill'"],
  ["pause,,kill", "'pause,kill'"],
  ["partition kill", "'partition,kill'"],
  ["partition+kill:target=n1", "'partition,kill:target=n1'"],
  ["kill target=n1", "'kill:target=n1'"],
  ["kill:target=leader,duration=3s,pause", "'kill:target=leader:duration=3s,pause'"],
  ["kill:target=n1,n2", "kill:target=n1,kill:target=n2"],
])("the error for %s suggests %s", (text, corrected) => {
  expect(() => parseFaults(text)).toThrow(
    expect.objectContaining({ hint: expect.stringContaining(corrected) }),
  );
});
