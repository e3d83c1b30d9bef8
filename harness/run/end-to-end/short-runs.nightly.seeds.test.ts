import { expect, test } from "vitest";
import { parseRunFlags } from "../../cli/run-flags.ts";
import { ALL_CAPABILITIES } from "../plan/plan.ts";
import { RUN_DEFAULTS } from "../plan/run-defaults.ts";
import { builtInPlan, simulateBuiltIn } from "../testing/built-in.ts";

const SYSTEMS = [
  { system: "raft-kv" },
  { system: "paxos-kv" },
  { system: "quorum-kv", set: "conflict=abd" },
  { system: "two-phase-commit" },
];
const RATES = [5, 10, 20, 50, 200];
const FAULTS = [
  ...["kill", "partition", "pause", "power-loss", "packet", "clock", "terminate"],
  ...["kill,partition", "pause:target=one"],
];

test("200 short runs of correct systems, at 5 to 200 operations a second, give at most 2 UNKNOWN", async () => {
  const others = [];
  for (let seed = 0; seed < 200; seed++) {
    const [system, rate, faults] = [SYSTEMS, RATES, FAULTS].map((it) => it[seed % it.length]);
    const short = { on: "sim", nodeCount: 3, timeLimit: 4, faultInterval: 1, json: false };
    const flags = parseRunFlags({ ...RUN_DEFAULTS, ...short, ...system, rate, faults });
    const { verdict } = await simulateBuiltIn(
      builtInPlan(flags, seed, new Date(0), ALL_CAPABILITIES),
    );
    if (verdict.valid !== true) others.push({ seed, valid: verdict.valid, reason: verdict.reason });
  }
  expect(others.filter(({ valid }) => valid === false)).toEqual([]);
  expect(others.length, JSON.stringify(others)).toBeLessThanOrEqual(2);
}, 300_000);
