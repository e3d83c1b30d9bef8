import type { Plan } from "../../core/plans/plan.ts";
import { openDriver } from "../../drivers/drivers.ts";
import { type RunObservers, runCase } from "../run-case.ts";
import { caseFor, type Subject } from "../subject.ts";

/** Simulates a plan with stepped programs as `run` does, but with a detailed trace, and writes its run folder. */
export async function saveSteppedRun(
  plan: Plan,
  subject: Subject,
  out: string,
  observers: Partial<Pick<RunObservers, "interrupt" | "log">> = {},
): ReturnType<typeof runCase> {
  const options = { on: "sim", settings: plan.settings, printStatus() {} } as const;
  const driver = await openDriver(subject.system, options);
  const { interrupt = new AbortController().signal, log = () => {} } = observers;
  return runCase(caseFor(plan, subject), driver, { out }, { interrupt, inspection: {}, log });
}
