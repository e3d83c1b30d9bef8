import { expect, test } from "vitest";
import { parseRunFlags } from "../../cli/run-flags.ts";
import { finalPhaseIndex } from "../../core/history/final-phase.ts";
import { SIM_CAPABILITIES } from "../../simulator/cluster/sim-node-faults.ts";
import { RUN_DEFAULTS } from "../plan/run-defaults.ts";
import { builtInPlan, simulateBuiltIn } from "../testing/built-in.ts";

test.each(["list-append", "rw-register", "monotonic"])(
  "the final reads of %s cover every key that was written",
  async (workload) => {
    const given = { system: "reference-store", on: "sim", timeLimit: 3, workload };
    const flags = parseRunFlags({ ...RUN_DEFAULTS, json: false, ...given });
    const { history, verdict } = await simulateBuiltIn(
      builtInPlan(flags, 1, new Date(0), SIM_CAPABILITIES),
    );
    const keysOf = (operations, isRead) =>
      operations.flatMap(({ invoke }) =>
        invoke.value.filter(([f]) => (f === "r") === isRead).map(([, key]) => key),
      );
    const final = history.operations.filter(
      ({ completion, invoke }) =>
        invoke.index > finalPhaseIndex(history) && completion.type === "ok",
    );
    const written = [...new Set(keysOf(history.operations, false))];
    expect(written.length).toBeGreaterThan(3 * flags.keyCount);
    expect(keysOf(final, true)).toEqual(expect.arrayContaining(written));
    expect(verdict.valid).toBe(true);
  },
);
