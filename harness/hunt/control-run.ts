import type { History } from "../core/history/history.ts";
import { harnessNotes } from "../core/history/notes.ts";
import type { Plan } from "../core/plans/plan.ts";
import type { VerdictDocument } from "../core/verdicts/verdict-document.ts";
import { fingerprintOf } from "./fingerprint.ts";
import { scheduleOf } from "./replay/schedule-of.ts";
import { BRIEF_WAIT, LONG_OUTAGE_MS, outageOf, withOutageOf } from "./shrink/outages.ts";

/**
 * If some requests never succeeded again, repeats the run without its faults. If they fail then too, the cause is the client
 * or the data, such as a wrong URL or an item that is sold out, and the verdict becomes UNKNOWN. A system that
 * has stopped serving altogether needs no such control.
 * @param historyOf simulates a plan.
 */
export async function withControlRun(
  verdict: VerdictDocument,
  plan: Plan,
  history: History,
  historyOf: (plan: Plan) => Promise<History>,
): Promise<VerdictDocument> {
  const isUnrecovered = (it: History) =>
    harnessNotes(it).some(({ note }) => note === "unrecovered");
  if (fingerprintOf(verdict) !== "availability/no-recovery") return verdict;
  if (harnessNotes(history).some((it) => it.note === "unrecovered" && it.hasStopped))
    return verdict;
  const recorded = scheduleOf(history, plan);
  const outage = outageOf({ ...plan, schedule: recorded });
  const schedule = outage ? withOutageOf(recorded, outage, LONG_OUTAGE_MS) : recorded;
  const control = { ...plan, ...BRIEF_WAIT, schedule: { ...schedule, faults: [] } };
  if (!isUnrecovered(await historyOf(control))) return verdict;
  const found = verdict.checkers.availability?.findings?.[0]?.message;
  const reason = `Requests keep failing even without faults. Check the client, and throw DefiniteFailure for a normal rejection. ${found}`;
  const checkers = { ...verdict.checkers, availability: { valid: "unknown", reason } as const };
  return { ...verdict, valid: "unknown", reason, checkers };
}
