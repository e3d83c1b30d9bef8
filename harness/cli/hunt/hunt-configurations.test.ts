import { expect, test } from "vitest";
import type { Validity } from "../../core/verdicts/verdict.ts";
import type { Find } from "../../hunt/independent-seeds/hunt.ts";
import type { RunSummary } from "../../hunt/run-summary.ts";
import { Tally } from "../../hunt/tally.ts";
import type { Configuration } from "../../system/system.ts";
import {
  type ConfigurationRow,
  configurationDocument,
  configurationTable,
  matchesPrediction,
} from "./hunt-configurations.ts";

const EVENTUAL: Configuration = {
  name: "R=W=1",
  settings: { r: "1", w: "1" },
  workload: "sessions",
  breaks: ["linearizable"],
  rationale: "eventual",
};

test("a row shows the models that held, the number of violations, and the theory", () => {
  const row = rowOf([
    { linearizable: true, regular: true, safe: true },
    { linearizable: false, regular: true, safe: true },
    { linearizable: false, regular: "unknown", safe: true },
  ]);
  expect(configurationTable([row])).toContain(
    "| R=W=1 | `r=1,w=1` | sessions | 3 | regular | linearizable 2 | 0 | eventual |",
  );
  expect(configurationTable([row])).toContain("| R=W=1 | linearizable | 1 | stale | 2 of 3 |");
  expect(matchesPrediction(row)).toBe(true);
  expect(JSON.parse(configurationDocument([row]))).toMatchObject([
    { seeds: 3, models: { linearizable: { held: 1, broken: 2, undecided: 0 } }, differences: [] },
  ]);
});

test("a predicted violation that did not occur is unknown, and a violated claim is false", () => {
  const tame = rowOf([{ linearizable: true }]);
  expect(matchesPrediction(tame)).toBe("unknown");
  expect(configurationTable([tame])).toContain(
    "R=W=1: theory allows violations of linearizable, but no run found one",
  );
  const broken = rowOf([{ linearizable: false }], false);
  expect(matchesPrediction(broken)).toBe(false);
  expect(configurationTable([broken])).toContain("R=W=1: 1 run violated a claimed model");
});

test("violating and UNKNOWN runs are listed so that they can be repeated", () => {
  const find = {
    fingerprint: "ladder/regular",
    plan: { reproduce: "npx faultline hunt it --seed 4" },
  };
  const broken = { ...rowOf([{ linearizable: false }], false), finds: [find as unknown as Find] };
  expect(configurationTable([broken])).toContain("ladder/regular: npx faultline hunt it --seed 4");
  const open = configurationTable([rowOf([{}], "unknown")]);
  expect(open).toContain("verdict UNKNOWN:\n- R=W=1, seed 0: timed out");
});

test("with faults that are not tolerated, violations agree with theory", () => {
  const broken = rowOf([{ linearizable: false }], false);
  const configuration = { ...EVENTUAL, faults: ["partition"] } as const;
  const row = { ...broken, configuration, claimed: [] };
  expect(matchesPrediction(row)).toBe(true);
  expect(configurationTable([row])).not.toContain("differ from theory");
});

test("without per-model results, the claimed models are shown as held", () => {
  const row = { ...rowOf([{}]), configuration: { ...EVENTUAL, breaks: [] } };
  expect(configurationTable([row])).toContain("| 1 | convergence |  | 0 |");
});

function rowOf(runs: readonly RunSummary["models"][], valid: Validity = true): ConfigurationRow {
  const tally = new Tally();
  for (const [seed, models] of runs.entries())
    tally.add(seed, {
      valid,
      fingerprint: valid === false ? "ladder/regular" : null,
      reason: valid === "unknown" ? "timed out" : "",
      hash: "0",
      eventCount: 1,
      virtualMs: 1,
      cpuMs: 1,
      operationCount: 1,
      faultCount: 3,
      marks: {},
      models,
      brokenBy: models.linearizable === false ? { linearizable: "stale" } : {},
    });
  return { configuration: EVENTUAL, claimed: ["convergence"], tally, finds: [] };
}
