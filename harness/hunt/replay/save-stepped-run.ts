import type { Plan } from "../../core/plans/plan.ts";
import { openDriver } from "../../drivers/drivers.ts";
import { runCase } from "../run-case.ts";
import { caseFor, type Subject } from "../subject.ts";

/** Simulates a plan with stepped programs as `run` does, but with a detailed trace, and writes its run folder. */
export async function saveSteppedRun(
  plan: Plan,
  subject: Subject,
  out: string,
  interrupt = new AbortController().signal,
): ReturnType<typeof runCase> {
  const options = { on: "sim", settings: plan.settings, printStatus() {} } as const;
  const driver = await openDriver(subject.system, options);
  return runCase(caseFor(plan, subject), driver, { out }, { interrupt, inspection: {}, log() {} });
}
