// Finds the events behind the steps of a story about stepped programs, which `replay --break-at` can stop at.

import type { MessageReceived, Trace, TraceEvent } from "../../core/history/trace.ts";
import type { RunData } from "../run-data.ts";
import { nodeOf } from "../text/operations.ts";
import type { Step } from "./step.ts";

/** A stepped client program passes a response on within this time. */
const CLIENT_US = 5_000;
const MATCHED_CHARS = 30;

type Returned = Extract<TraceEvent, { kind: "returned" }>;

export function withEventNumbers(steps: readonly Step[], data: RunData): readonly Step[] {
  const { messages: trace, plan } = data;
  // For servers, only the trace of an inspection has the numbers of `replay --trace`.
  if (!trace || !(trace.frames || (plan?.binary && plan.driver === "sim"))) return steps;
  return steps.map((step) => ({ ...step, event: eventOf(step, trace) ?? step.event }));
}

function eventOf({ atUs, fault, kind, operation, text, who }: Step, { events }: Trace) {
  const isThen = (it: TraceEvent): boolean => Math.abs(it.atUs - atUs) <= 1;
  if (kind === "operation") {
    const call = events.find((it) => it.kind === "called" && it.op.index === operation);
    const end = events.find(
      (it): it is Returned => it.kind === "returned" && it.called === call?.id,
    );
    return (end && responseTo(end, events)) ?? call?.id;
  }
  if (kind === "fault" && text.includes(" stalled for "))
    return events.find((it) => it.kind === "local" && it.of === "thread" && isThen(it))?.id;
  if (kind === "fault")
    return events.find((it) => it.kind === "fault" && it.fault === fault && it.atUs >= atUs - 1)
      ?.id;
  if (kind === "episode") return undefined;
  const then = events.filter(isThen);
  const own = then.filter(({ lane }) => lane === who);
  const message = text.replace(/^[a-z ]+: (?:[A-Z]+ )?/, "").slice(0, MATCHED_CHARS);
  const line = own.find((it) => it.kind === "output" && it.text.includes(message));
  if (line || kind !== "crash") return line?.id;
  // At its exit, a process is gone. Its last line of output is the last moment to look at it.
  return events.findLast((it) => it.kind === "output" && it.lane === who && it.atUs <= atUs + 1)
    ?.id;
}

/**
 * The event in which a node sent the response that completed an operation. All clients share one host, so this is the
 * last message that the host received. Among messages that arrived together, the operation's node, key and value decide.
 */
function responseTo(end: Returned, events: readonly TraceEvent[]): number | undefined {
  if (end.op.type === "info") return undefined;
  // Each client of a Maelstrom program has its own lane.
  const cause = events.find(({ id }) => id === end.cause);
  if (cause?.kind === "received") return cause.sent ?? undefined;
  const arrived = events.filter(
    (it): it is MessageReceived =>
      it.kind === "received" &&
      it.id < end.id &&
      it.id > (end.called ?? 0) &&
      it.atUs >= end.atUs - CLIENT_US &&
      it.lane === "client" &&
      it.from !== "client",
  );
  const node = nodeOf({ invoke: end.op, completion: end.op });
  const has = (detail: string, value: unknown): number =>
    Number(detail.split(/[^\w-]+/).includes(String(value)));
  const scoreOf = ({ detail, from, sent }: MessageReceived): number => {
    const response = events.find(({ id }) => id === sent);
    const [asked] = (response?.kind === "sent" && response.answers) || [];
    const request = events.find(({ id }) => id === asked);
    const key = request?.kind === "sent" ? has(`${request.type} ${request.detail}`, end.op.key) : 0;
    return 4 * Number(from === node) + key + has(detail, end.op.value);
  };
  const scored = arrived.map((it) => ({ sent: it.sent, score: scoreOf(it) }));
  return scored.sort((a, b) => a.score - b.score).at(-1)?.sent ?? undefined;
}
