import { expect } from "vitest";
import { pbftKv } from "../../../systems-under-test/consensus/pbft-kv/system.ts";
import { parseRunFlags } from "../../cli/run-flags.ts";
import type { Driver } from "../../cluster/driver.ts";
import { faultRecords } from "../../core/faults/faults.ts";
import { analyze } from "../analyze.ts";
import { RUN_DEFAULTS } from "../plan/run-defaults.ts";
import { builtInCase, builtInPlan } from "./built-in.ts";
import { runForHistory } from "./run-for-history.ts";

/** Expects a live run to make a node Byzantine and heal it, and the history to stay linearizable. */
export async function expectByzantineTolerated(driver: Driver, request: object): Promise<void> {
  const given = { system: pbftKv.name, nemesis: "byzantine", faultInterval: 2, json: false };
  const flags = parseRunFlags({ ...RUN_DEFAULTS, ...given, ...request });
  const testCase = builtInCase(builtInPlan(flags, 5, new Date(), driver.capabilities));
  const history = await runForHistory(driver, testCase);
  const records = faultRecords(history).map(({ record }) => record);
  const begun = records.find(({ phase }) => phase === "start");
  expect(begun).toMatchObject({ fault: "byzantine", outcome: "installed" });
  const [byzantineNode = ""] = begun?.nodes ?? [];
  expect(begun?.evidence).toMatchObject({ [byzantineNode]: { lies: expect.any(Number) } });
  expect(records.findLast(({ phase }) => phase === "stop")?.outcome).toBe("healed");
  expect((await analyze(history, testCase)).checkers.linearizable?.valid).toBe(true);
}
