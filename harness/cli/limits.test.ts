import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { ALL_CAPABILITIES } from "../run/plan/plan.ts";
import { RUN_DEFAULTS } from "../run/plan/run-defaults.ts";
import { builtInPlan } from "../run/testing/built-in.ts";
import { parseRunFlags } from "./run-flags.ts";

const ROWS = readFileSync("docs/limits.md", "utf8").matchAll(/^\| `--([\w-]+)` \| ([\d,]+) \|/gm);
const LIMITS = [...ROWS].map(([, flag, most]) => ({
  flag,
  most: Number(most.replaceAll(",", "")),
}));
const run = { ...RUN_DEFAULTS, system: "raft-kv", json: false };
const planWith = (flag, value) => {
  const name = flag.replace(/-./g, ([, letter]) => letter.toUpperCase());
  const flags = parseRunFlags({ ...run, [name]: String(value) });
  return builtInPlan(flags, 7, new Date("2026-11-20"), ALL_CAPABILITIES);
};

test("the documentation has limits", () => expect(LIMITS.length).toBeGreaterThan(9));

test.each(LIMITS)("--$flag accepts at most $most", ({ flag, most }) => {
  expect(planWith(flag, most).nodes.length).toBeGreaterThan(0);
  expect(() => planWith(flag, most + 1)).toThrow(`--${flag} `);
});
