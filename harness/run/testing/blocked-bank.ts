import { expect } from "vitest";
import { parseRunFlags } from "../../cli/run-flags.ts";
import { hasOnlyGaps } from "../../cli/testing/retry-on-unknown.ts";
import type { Driver } from "../../cluster/driver.ts";
import { BLOCKING_CHECKER, blockingIn } from "../../core/verdicts/blocking.ts";
import { renderHtmlReport } from "../../report/html-report.tsx";
import type { RunData } from "../../report/run-data.ts";
import { renderTerminalSummary } from "../../report/terminal/terminal-summary.ts";
import { analyze } from "../analyze.ts";
import { RUN_DEFAULTS } from "../plan/run-defaults.ts";
import { builtInCase, builtInPlan } from "./built-in.ts";
import { runForHistory } from "./run-for-history.ts";

const MAX_RUNS = 5;

/** Expects transfers to stay atomic when coordinators are killed, and the reports to show blocked accounts. */
export async function expectBlockingReported(on: string, driver: Driver): Promise<void> {
  for (let seed = 1; ; seed++) {
    const data = await bankWithKills(on, driver, seed);
    const { valid, reason, checkers } = data.verdict;
    // A busy machine can leave the kills untested.
    if (hasOnlyGaps(data.verdict) && seed < MAX_RUNS) continue;
    expect(valid, reason).toBe(true);
    const found = blockingIn(checkers[BLOCKING_CHECKER]?.details);
    const faults = found?.longest.flatMap((each) => each.faults).join() ?? "";
    // On real processes, a kill does not always fall between a vote and its decision.
    if (!faults.includes("kill of n") && seed < MAX_RUNS) continue;
    expect(faults).toContain("kill of n");
    expect(found?.longest[0]?.forMs).toBe(found?.longestMs);
    expect(renderTerminalSummary(data, { color: false, width: 200 })).toMatch(
      /blocked +\d+ .*transactions?.*longest.* n\d/,
    );
    expect(renderHtmlReport(data)).toMatch(/longest waits/i);
    return;
  }
}

async function bankWithKills(on: string, driver: Driver, seed: number): Promise<RunData> {
  const request = { system: "two-phase-commit", workload: "bank", nemesis: "kill", on };
  const load = { nodeCount: 3, concurrency: 12, rate: 400, timeLimit: 6, faultInterval: 2 };
  const flags = parseRunFlags({ ...RUN_DEFAULTS, ...request, ...load, json: false });
  const plan = builtInPlan(flags, seed, new Date(0), driver.capabilities);
  const testCase = builtInCase(plan);
  const history = await runForHistory(driver, testCase);
  const verdict = await analyze(history, testCase);
  return { plan, history, verdict, nodeLogs: [], trace: null };
}
