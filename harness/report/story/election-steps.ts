import { messageIn } from "../../core/history/log-record.ts";
import { notedLines } from "../../core/history/notes.ts";
import type { TimeNs } from "../../core/ids.ts";
import type { RunData } from "../run-data.ts";
import { stepAt } from "./history-steps.ts";
import type { Step } from "./step.ts";

const ELECTED =
  /\bbec(?:ame|oming) (?:the )?(?:leader|primary)\b|\belection won\b|\bwon (?:the )?election\b/i;

/**
 * The last election in this time, if there was one. A run has too many elections for their log lines to count as rare.
 * The winner's own line is preferred, because Faultline polls for leaders and sees a change late.
 */
export function electionSteps(
  { history, logLines = [] }: RunData,
  [fromNs, untilNs]: readonly [TimeNs, TimeNs],
): readonly Step[] {
  const isInside = ({ time }: { time: TimeNs }): boolean => fromNs <= time && time <= untilNs;
  const line = logLines.findLast((it) => isInside(it) && ELECTED.test(it.text));
  const seen = notedLines(history)
    .flatMap(({ note, op: { time } }) =>
      note.note === "leader" && note.isChange ? { ...note, time } : [],
    )
    .findLast(isInside);
  if (line && (!seen || seen.node === line.node || seen.time < line.time))
    return [stepAt(line.time, line.node, `log: ${messageIn(line.text)}`, "program")];
  return seen ? [stepAt(seen.time, seen.node, "became the leader", "program")] : [];
}
