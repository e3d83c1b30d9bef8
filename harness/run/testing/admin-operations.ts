import { expect } from "vitest";
import { parseRunFlags } from "../../cli/run-flags.ts";
import { verdictMessage } from "../../cli/testing/retry-on-unknown.ts";
import type { Driver } from "../../cluster/driver.ts";
import { faultRecords } from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import { analyze } from "../analyze.ts";
import { RUN_DEFAULTS } from "../plan/run-defaults.ts";
import { builtInCase, builtInPlan } from "./built-in.ts";
import { runForHistory } from "./run-for-history.ts";

export const ADMIN_FAULTS = "membership,hand-over";

/** The outcome of each attempt to inject this fault. */
export function outcomesOf(history: History, fault: string): readonly string[] {
  return faultRecords(history)
    .filter(({ record }) => record.fault === fault && record.phase === "start")
    .map(({ record }) => record.outcome);
}

/** Expects each admin operation of a live run to succeed, and the membership to be restored at the end. */
export async function expectAdminOperations(driver: Driver, request: object): Promise<void> {
  // Keep the client load low, so that it does not slow down the admin operations.
  const given = {
    nemesis: ADMIN_FAULTS,
    faultInterval: 1,
    rate: 20,
    set: ["initial-members=3"],
    json: false,
  };
  const flags = parseRunFlags({ ...RUN_DEFAULTS, ...given, ...request });
  const plan = builtInPlan(flags, 5, new Date(), driver.capabilities);
  const history = await runForHistory(driver, builtInCase(plan), (records) =>
    plan.faults.every((fault) =>
      records.some((it) => it.fault === fault && it.outcome === "installed"),
    ),
  );
  // A starved system refuses admin requests. Such a run has a gap, so CI retries it once.
  const message = verdictMessage(await analyze(history, builtInCase(plan)));
  const attempts = faultRecords(history).map(({ record }) => record.description);
  for (const fault of plan.faults) {
    const untested = `${message} Attempts: ${attempts.join("; ")}`;
    expect(outcomesOf(history, fault), untested).toContain("installed");
  }
  const heals = faultRecords(history).filter(({ record }) => record.phase === "stop");
  const last = heals.findLast(({ record }) => record.fault === "membership");
  expect(last?.record).toMatchObject({ outcome: "healed", nodes: ["n1", "n2", "n3"] });
}
