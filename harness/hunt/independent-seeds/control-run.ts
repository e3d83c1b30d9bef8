import { faultWindows } from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import { harnessNotes } from "../../core/history/notes.ts";
import type { Plan } from "../../core/plans/plan.ts";
import type { Case } from "../../run/case.ts";
import { scheduleOf } from "../replay/schedule-of.ts";
import { BRIEF_WAIT, LONG_OUTAGE_MS, outageOf, withOutageOf } from "./outages.ts";

/**
 * If some requests never succeeded again, repeats the run without its faults. If they fail then too, the cause is the
 * client or the data, such as a wrong URL or an item that is sold out. A system that has stopped serving altogether needs
 * no such control.
 * @returns the case with which to check the history.
 */
export async function afterControlRun(
  testCase: Case,
  history: History,
  simulate: (plan: Plan, options: { subject: Case }) => Promise<{ readonly history: History }>,
): Promise<Case> {
  const lostIn = (it: History) => harnessNotes(it).find((note) => note.note === "unrecovered");
  const lost = lostIn(history);
  if (!lost || lost.hasStopped || lost.nodes.length > 0 || faultWindows(history).length === 0)
    return testCase;
  const { plan } = testCase;
  const recorded = scheduleOf(history, plan);
  const outage = outageOf({ ...plan, schedule: recorded });
  const schedule = outage ? withOutageOf(recorded, outage, LONG_OUTAGE_MS) : recorded;
  const control = { ...plan, ...BRIEF_WAIT, schedule: { ...schedule, faults: [] } };
  const subject = { ...testCase, definedFaults: [] };
  const { history: other } = await simulate(control, { subject });
  return { ...testCase, failsWithoutFaults: lostIn(other) !== undefined };
}
