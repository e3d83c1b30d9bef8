import type { Crash, MessageSent, Trace, TraceEvent } from "../../core/history/trace.ts";
import { countOf, durationText } from "../../core/text/numbers.ts";
import { NO_CODE, type Remark, type Step, WEIGHTS } from "./step.ts";
import { siteOf, type TraceIndex } from "./trace-index.ts";

const NS_PER_US = 1_000;
const MAX_LOST_WRITES = 3;
/** A message that took longer than this may have arrived after later steps. */
const SLOW_US = 50_000;
const SIDE_CHARS = 64;
const RESPONSE_CHARS = 40;
const ORIGINS = {
  socket: "the socket was opened at",
  promise: "the promise was created at",
  callback: "the callback was scheduled at",
} as const;
const DATA_FOLDER = /\/faultline\/data\//g;

/** The step for a message, with its response, or for a file operation, a timer, a socket error or a line of output. */
export function programStep(event: TraceEvent, index: TraceIndex): Step | null {
  const text = textOf(event, index);
  if (text === null) return null;
  const { atUs, id, lane: who, stack } = event;
  const root = index.rootOf(event);
  const operation = root.kind === "called" ? root.op.index : null;
  const code = index.codeOf(stack, event.kind === "local" && event.of === "socket");
  return {
    atUs,
    event: id,
    who,
    text,
    kind: "program",
    operation,
    remarks: [],
    weight: 0,
    ...code,
  };
}

function textOf(event: TraceEvent, index: TraceIndex): string | null {
  if (event.kind === "output") return `prints "${event.text.trim()}"`;
  if (event.kind === "local")
    return event.type === "fsync" ? null : `${localText(event)}${syncText(event, index)}`;
  if (event.kind !== "sent" || event.answers) return null;
  const request = requestText(event, index);
  return `${request}${outcomeText(event, index, SIDE_CHARS + RESPONSE_CHARS / 2 - request.length)}`;
}

export function localText({ detail, of, type }: Extract<TraceEvent, { kind: "local" }>): string {
  if (of === "file") return `${type} ${detail.replace(DATA_FOLDER, "")}`;
  if (of === "timer") return `${type} of ${detail} fires`;
  if (of === "thread") return detail;
  if (type === "connect") return `connects to ${detail}`;
  if (type === "close") return `closes its connection to ${detail}`;
  return type === "closed"
    ? `${detail} closed the connection`
    : `${type} on the connection to ${detail}`;
}

/** Says if the process ended before a sync did. */
function syncText(
  { detail, id, lane, type }: Extract<TraceEvent, { kind: "local" }>,
  { byId }: TraceIndex,
): string {
  for (let at = id; type === "start of fsync" && byId.has(at); at++) {
    const later = byId.get(at);
    if (later?.lane !== lane) continue;
    if (later.kind === "local" && later.type === "fsync" && later.detail === detail) break;
    if (later.kind === "ended") return " (never finishes)";
  }
  return "";
}

/** The type of an HTTP request has its route, so the path replaces that. */
export function messageText({ detail, type }: Pick<MessageSent, "detail" | "type">): string {
  const [method, route] = type.split(" /");
  return `${route !== undefined && detail.startsWith("/") ? method : type} ${detail}`.trim();
}

/** Names the receiver only if the sender has several. */
function requestText(event: MessageSent, index: TraceIndex): string {
  const whole = messageText(event);
  const isLongUrl = whole.length > SIDE_CHARS && event.type.includes(" /");
  const text = shortened(isLongUrl ? whole.replace(/\?\S*/, "?…") : whole, SIDE_CHARS);
  const isClear = event.lane === "client" || index.receivers.get(event.lane)?.size === 1;
  return isClear ? text : `to ${event.to}: ${text}`;
}

function outcomeText(
  { atUs, id, type: requested }: MessageSent,
  index: TraceIndex,
  room: number,
): string {
  const [response, readAtUs] = [index.responses.get(id), index.readAtUs.get(id)];
  if (readAtUs === undefined) return " (never arrives)";
  const delayUs = readAtUs - atUs;
  const late = delayUs > SLOW_US ? ` (arrives after ${durationText(delayUs * NS_PER_US)})` : "";
  const expectsResponse = requested.includes(" /") || index.answeredTypes.has(requested);
  const isUnanswered = expectsResponse && index.endUs - readAtUs > SLOW_US;
  if (response === undefined) return isUnanswered ? `${late} (no response)` : late;
  const { detail, type } = response;
  // PostgreSQL repeats the statement's keyword, and counts the rows.
  const result = detail === requested ? "" : detail.replace(/^SELECT \d+: /, "");
  const answer = shortened(
    (type === "OK" && result) || `${type} ${result}`.trim(),
    Math.max(RESPONSE_CHARS, room),
  );
  return `${late} → ${answer}${index.readAtUs.has(response.id) ? "" : " (response lost)"}`;
}

/** Keeps the end too, because a statement's values are there. */
export function shortened(text: string, maxChars: number): string {
  const tail = Math.floor(maxChars / 3);
  return text.length <= maxChars
    ? text
    : `${text.slice(0, maxChars - tail - 1)}…${text.slice(-tail)}`;
}

/** Shows an operation as its request to the program, with the line that sent the response. */
export function withRequest(step: Step, { events }: Trace, index: TraceIndex): Step {
  const called = events.find((it) => it.kind === "called" && it.op.index === step.operation);
  const requests = events.filter((it) => it.lane === "client" && it.request === (called?.id ?? -1));
  const [request] = requests;
  const response = request && index.responses.get(request.id);
  const event = (request ?? called)?.id ?? null;
  const atUs = request?.atUs ?? step.atUs;
  const code = index.codeOf(response?.stack);
  const isWhole =
    requests.length === 1 && response !== undefined && index.readAtUs.has(response.id);
  return {
    ...step,
    ...code,
    atUs,
    event,
    text: (isWhole && request && textOf(request, index)) || step.text,
  };
}

/** Adds what a stopped node was about to do, and what a power loss discarded. */
export function withLosses(step: Step, { events }: Trace, index: TraceIndex): Step {
  const isThen = ({ atUs, lane }: TraceEvent): boolean =>
    Math.abs(atUs - step.atUs) <= 1 && [...step.who.split(","), "nemesis"].includes(lane);
  const then = events.filter(isThen);
  const remarkOf = (prefix: string, event: TraceEvent | undefined): readonly Remark[] => {
    if (event?.kind !== "sent" && event?.kind !== "local") return [];
    const text = event.kind === "sent" ? requestText(event, index) : localText(event);
    // An open is a change only if it creates the file.
    return [
      {
        text: `${prefix} ${prefix === "lost:" ? text.replace(/^open/, "creation of") : text}`,
        ...index.codeOf(event.stack),
      },
    ];
  };
  const remarks = then.flatMap((event) => {
    if (event.kind === "ended" && event.stack)
      return step.remarks.map((it) => ({ ...it, ...index.codeOf(event.stack) }));
    if (event.kind === "ended")
      // The values are those of another occasion.
      return remarkOf("before its next step,", nextStepOf(event, events)).map((it) => ({
        ...it,
        text: it.text.replace(/ [[{].*/, ""),
      }));
    if (event.kind !== "power-lost") return [];
    const lost = event.lostEvents ?? [];
    const named = lost
      .slice(-MAX_LOST_WRITES)
      .flatMap((id) => remarkOf("lost:", index.byId.get(id)));
    const earlier = Math.max(lost.length, named.length === 0 ? event.lost : 0) - named.length;
    const text = `lost: ${countOf(earlier, named.length > 0 ? "earlier change" : "unsynced change")}`;
    return [...(earlier > 0 ? [{ text, ...NO_CODE }] : []), ...named];
  });
  return {
    ...step,
    remarks,
    event: then.find(({ kind }) => kind === "ended" || kind === "fault")?.id ?? null,
  };
}

/** What followed the node's last step on every other occasion. Undefined if there was none, or if that varies. */
function nextStepOf(end: TraceEvent, events: readonly TraceEvent[]): TraceEvent | undefined {
  const own = events.filter(
    (it) =>
      it.lane === end.lane &&
      (it.kind === "ended" || it.kind === "sent" || (it.kind === "local" && it.of === "file")),
  );
  const keyOf = (it?: TraceEvent): string =>
    it?.kind === "sent" || it?.kind === "local" ? siteOf(it) : "";
  const last = own[own.indexOf(end) - 1];
  const followers = own.filter(
    (it, at) => it.kind !== "ended" && keyOf(own[at - 1]) === keyOf(last),
  );
  const isCertain = keyOf(last) !== "" && new Set(followers.map(keyOf)).size === 1;
  return isCertain && followers[0]?.stack ? followers[0] : undefined;
}

/** The step for a program that ended by itself. */
export function crashStep(event: Extract<TraceEvent, { kind: "ended" }>, index: TraceIndex): Step {
  const { atUs, crash, id, lane: who, stack, why } = event;
  const facts = {
    atUs,
    event: id,
    who,
    kind: "crash",
    operation: null,
    weight: WEIGHTS.crash,
  } as const;
  if (crash === undefined)
    return { ...facts, text: `${why}`, remarks: [], ...index.codeOf(stack, true) };
  const remarks = crashRemarks(crash, index);
  return { ...facts, text: `crashed: ${crash.error}`, remarks, ...NO_CODE };
}

function crashRemarks({ created, how, stack }: Crash, index: TraceIndex): readonly Remark[] {
  const thrown = index.codeOf(stack).stack;
  const own = thrown.find(({ isInPackage }) => !isInPackage);
  const frames = [...new Set([own, thrown[0]])].flatMap((it) => it ?? []);
  // An error that the user's own code has thrown needs no further origin.
  const isClear = created === undefined || (own !== undefined && how === "an uncaught exception");
  const origin = isClear
    ? []
    : [{ text: ORIGINS[created.what], ...index.codeOf(created.stack, true) }];
  return [{ text: `this was ${how}`, frames, stack: thrown }, ...origin];
}
