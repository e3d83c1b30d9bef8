import type { MessageSent, TraceEvent } from "../../core/history/trace.ts";
import { durationText } from "../../core/text/numbers.ts";
import { programStep } from "./program-steps.ts";
import { NO_CODE, type Step, WEIGHTS } from "./step.ts";
import { siteOf, type TraceIndex } from "./trace-index.ts";

const LONG_WAIT_US = 10e6;
const MAX_CALLS = 2;
/** These Redis commands have a response, even if the run shows none. */
const BLOCKING = /^(?:B\w*(?:POP|MOVE)|XREAD)/;

/** The calls on which a program may hang: it got no response for a long time, did not call again, and did not exit. */
export function unansweredSteps(
  events: readonly TraceEvent[],
  index: TraceIndex,
  untilUs: number,
): readonly Step[] {
  const latest = new Map<string, MessageSent>();
  for (const event of events)
    if (event.kind === "sent" && event.stack && !event.answers)
      latest.set(`${event.lane} ${siteOf(event)}`, event);
  const steps = [...latest.values()].flatMap((call) => {
    const { atUs, id, lane, to, type } = call;
    const waitedUs = Math.min(untilUs, index.endUs) - atUs;
    const isAnswered = index.readAtUs.has(index.responses.get(id)?.id ?? -1);
    const isExpected = index.answeredTypes.has(type) || BLOCKING.test(type) || type.includes(" /");
    if (isAnswered || !isExpected || waitedUs < LONG_WAIT_US) return [];
    const later = events.filter((it) => it.id > id);
    const hasEnded = (node: string) => later.some((it) => it.kind === "ended" && it.lane === node);
    const sawClose = later.some(
      (it) =>
        it.kind === "local" && it.of === "socket" && it.lane === lane && it.detail.startsWith(to),
    );
    const step = programStep(call, index);
    if (step === null || hasEnded(lane)) return [];
    const text =
      hasEnded(to) && !sawClose
        ? `never returns: the connection is half-open since ${to} went down`
        : `neither answered nor sent again in ${durationText(waitedUs * 1_000)}`;
    return [{ ...step, remarks: [{ text, ...NO_CODE }], weight: WEIGHTS.unanswered }];
  });
  return steps.toSorted((a, b) => a.atUs - b.atUs).slice(-MAX_CALLS);
}
