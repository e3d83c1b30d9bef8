import { assertNever } from "../../core/assert.ts";
import { displayFaultName } from "../../core/faults/fault-types.ts";
import type { Trace, TraceEvent } from "../../core/history/trace.ts";
import { oneLine } from "../../core/text/visible.ts";
import { callText, resultText } from "../text/operations.ts";

const NAME_CHARS = 40;
const DETAIL_CHARS = 200;

/** Formats microseconds as seconds at full precision: `1.234567`. */
export function exactSeconds(us: number): string {
  return (us / 1_000_000).toFixed(6);
}

/** Describes an event, starting with a keyword that is easy to grep for: `start n2 (incarnation 3)`. */
export function eventText(event: TraceEvent, byId: ReadonlyMap<number, TraceEvent>): string {
  return `${keywordOf(event).padEnd(6)} ${detailsOf(event, byId)}`;
}

/** All events of a trace by their ids. */
export function eventsById({ events }: Trace): ReadonlyMap<number, TraceEvent> {
  return new Map(events.map((event) => [event.id, event]));
}

/** The keywords that start log lines, with their meanings. */
export const EVENT_KEYWORDS = [
  ["call", "a client invokes an operation"],
  ["return", "an operation completes"],
  ["msg", "a message is received (send time in parentheses)"],
  ["lost", "a message is lost"],
  ["state", "a node reports a state change"],
  ["log", "a node writes to its console"],
  ["start", "a node starts"],
  ["end", "a node is stopped or crashes"],
  ["power", "a node loses power"],
  ["pause", "a node is paused"],
  ["resume", "a node resumes"],
  ["fault", "a fault is injected or healed"],
  ["BREACH", "an invariant is violated"],
] as const;

function keywordOf(event: TraceEvent): string {
  switch (event.kind) {
    case "called":
      return "call";
    case "returned":
      return "return";
    case "received":
      return "msg";
    case "started":
      return "start";
    case "ended":
      return "end";
    case "power-lost":
      return "power";
    case "paused":
      return "pause";
    case "resumed":
      return "resume";
    case "synced":
      return "sync";
    case "output":
      return "log";
    case "violation":
      return "BREACH";
    case "local":
      return event.of;
    case "sent":
    case "lost":
    case "state":
    case "fault":
      return event.kind;
    default:
      return assertNever(event);
  }
}

function detailsOf(event: TraceEvent, byId: ReadonlyMap<number, TraceEvent>): string {
  const lane = oneLine(event.lane, NAME_CHARS);
  switch (event.kind) {
    case "sent":
      return `${lane} -> ${oneLine(event.to, NAME_CHARS)} ${messageText(event)}`;
    case "received": {
      const sent = event.sent === null ? undefined : byId.get(event.sent);
      const when = sent ? `(${exactSeconds(sent.atUs)}) ` : "";
      return `${oneLine(event.from, NAME_CHARS)} -> ${lane} ${when}${messageText(event)}`;
    }
    case "lost": {
      const more =
        event.times > 1 ? `, ${event.times} times until ${exactSeconds(event.untilUs)}` : "";
      const why = `(${oneLine(event.why, NAME_CHARS)}${more})`;
      return `${lane} -x ${oneLine(event.to, NAME_CHARS)} ${why} ${messageText(event)}`;
    }
    case "state": {
      const changes = event.changes.map(({ name, from, to }) =>
        from === null ? `${name} ${to}` : `${name} ${from} -> ${to}`,
      );
      return `${lane} ${oneLine(changes.join(", "), DETAIL_CHARS)}`;
    }
    case "local":
      return `${lane} ${messageText(event)}`;
    case "started":
      return `${lane} (incarnation ${event.incarnation})`;
    case "ended":
      return `${lane} ${event.why === null ? "stopped by Faultline" : `crashed: ${oneLine(event.crash ? `${event.crash.error} (${event.crash.how})` : event.why, DETAIL_CHARS)}`}`;
    case "power-lost":
      return `${lane} unsynced writes: ${event.lost} lost, ${event.kept} kept`;
    case "paused":
    case "resumed":
    case "synced":
      return lane;
    case "output":
      return `${lane} ${oneLine(event.text, DETAIL_CHARS)}`;
    case "called":
      return `${lane} ${callText(event.op)}`;
    case "returned":
      return `${lane} ${returnText(event, byId)}`;
    case "fault": {
      const { fault, phase, outcome, description } = event;
      const what = `${oneLine(displayFaultName(fault), NAME_CHARS)} ${phase} ${oneLine(outcome, NAME_CHARS)}`;
      return `${what} ${oneLine(description, DETAIL_CHARS)}`.trimEnd();
    }
    case "violation":
      return `${lane} ${oneLine(event.name, NAME_CHARS)}: ${oneLine(event.message, DETAIL_CHARS)}`;
    default:
      return assertNever(event);
  }
}

function messageText({ type, detail }: { type: string; detail: string }): string {
  return `${oneLine(type, NAME_CHARS)} ${oneLine(detail, DETAIL_CHARS)}`.trimEnd();
}

function returnText(
  { op, called }: Extract<TraceEvent, { kind: "returned" }>,
  byId: ReadonlyMap<number, TraceEvent>,
): string {
  const call = called === null ? undefined : byId.get(called);
  const invoke = call?.kind === "called" ? call.op : op;
  return `${callText(invoke)} = ${resultText({ invoke, completion: op })}`;
}
