import type { Op } from "../../core/history/op.ts";
import type { StateChange, TraceEvent } from "../../core/history/trace.ts";
import { NEMESIS } from "../../core/ids.ts";
import { type Json, membersOf } from "../../core/values/json.ts";
import type { Body } from "../../node/message.ts";
import type { NodeView } from "../../node/program.ts";

const DETAIL_CHARS = 120;
const VALUE_CHARS = 60;
/** Envelope fields, which the trace does not show as details. */
const ENVELOPE_FIELDS = new Set(["type", "msg_id", "in_reply_to"]);

/** A node's self-reported state, as truncated JSON for each field. */
export type StateSummary = ReadonlyMap<string, string>;

/** Omits `leader`, which duplicates the role. */
export function stateSummaryOf({ leader: _, ...view }: NodeView): StateSummary {
  return new Map(Object.entries<Json>(view).map(([name, value]) => [name, briefJson(value)]));
}

/** For a node's first report, lists only role and term, because every other field would count as changed. */
export function changesBetween(
  before: StateSummary | undefined,
  after: StateSummary,
): readonly StateChange[] {
  if (!before) {
    return ["role", "term"].flatMap((name) => {
      const to = after.get(name);
      return to === undefined ? [] : [{ name, from: null, to }];
    });
  }
  return [...after].flatMap(([name, to]) => {
    const from = before.get(name) ?? "nothing";
    return from === to ? [] : [{ name, from, to }];
  });
}

export function termOf({ term }: NodeView): number | null {
  return typeof term === "number" ? term : null;
}

export function factsOf(body: Body): { type: string; detail: string } {
  const members = Object.entries(body).filter(([name]) => !ENVELOPE_FIELDS.has(name));
  const detail = members.map(([name, value]) => `${name} ${briefJson(value)}`).join(", ");
  return { type: clipped(body.type, VALUE_CHARS), detail: clipped(detail, DETAIL_CHARS) };
}

export function briefJson(value: Json): string {
  if (typeof value === "string") return clipped(value, VALUE_CHARS);
  return clipped(JSON.stringify(value), VALUE_CHARS);
}

function clipped(text: string, maxChars: number): string {
  return text.length <= maxChars ? text : `${text.slice(0, maxChars - 1)}…`;
}

/** The invariant violation or stall that this history entry records, if any. */
export function violationOf({ value }: Op): { lane: string; name: string; message: string } | null {
  const { note, node, name, message, waitingFor } = membersOf(value);
  if (note === "invariant")
    return { lane: String(node), name: String(name), message: String(message) };
  if (note === "stall") return { lane: NEMESIS, name: "stall", message: String(waitingFor) };
  return null;
}

/** Clears references to events before `first`, which have been dropped. */
export function withoutDangling(event: TraceEvent, first: number): TraceEvent {
  const kept = (id: number | null): number | null => (id !== null && id < first ? null : id);
  const cause = kept(event.cause);
  switch (event.kind) {
    case "received":
    case "lost":
      return { ...event, cause, sent: kept(event.sent) };
    case "returned":
      return { ...event, cause, called: kept(event.called) };
    default:
      return { ...event, cause };
  }
}
